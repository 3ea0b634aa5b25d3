import { parse, stringify } from 'yaml';

/** Wraps the alert rules in a PrometheusRule resource for the Prometheus Operator. */
export function prometheusRule(rules: string): string {
  const object = {
    apiVersion: 'monitoring.coreos.com/v1',
    kind: 'PrometheusRule',
    // kube-prometheus-stack only loads rules that are labelled with its release name.
    metadata: { name: 'rekindle', labels: { release: 'kube-prometheus-stack' } },
    spec: parse(rules) as object,
  };
  return `# Generated from rules.yaml by \`npm run schema\`.\n${stringify(object, { lineWidth: 0 })}`;
}
