/**
 * This folder holds the deployment artefacts: Helm chart, image, IAM, RBAC, CloudFormation and monitoring. This script
 * (`npm run schema`) writes the generated ones and copies the version from package.json.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import packageFile from '../package.json' with { type: 'json' };
import { buildTemplates } from './cloudformation/templates.ts';
import { dashboard } from './monitoring/dashboard.ts';
import { prometheusRule } from './monitoring/prometheus-rule.ts';

const file = (name: string) => new URL(name, import.meta.url);
const read = (name: string) => readFileSync(file(name), 'utf8');
const asJson = (value: unknown) => `${JSON.stringify(value, null, 2)}\n`;

/** Uses tabs, and one line for each short value: `aws cloudformation deploy` needs an S3 bucket for more than 51,200 bytes. */
function formatTemplate(value: unknown, indent = ''): string {
  const line = JSON.stringify(value);
  if (typeof value !== 'object' || value === null || line.length <= 80) return line;
  const inner = `${indent}\t`;
  if (Array.isArray(value))
    return `[\n${value.map((item) => inner + formatTemplate(item, inner)).join(',\n')}\n${indent}]`;
  const fields = Object.entries(value)
    .filter(([, item]) => item !== undefined)
    .map(([key, item]) => `${inner}${JSON.stringify(key)}: ${formatTemplate(item, inner)}`);
  return `{\n${fields.join(',\n')}\n${indent}}`;
}

writeFileSync(file('monitoring/prometheus-rule.yaml'), prometheusRule(read('monitoring/rules.yaml')));
writeFileSync(file('monitoring/dashboard.json'), asJson(dashboard()));
for (const [name, template] of Object.entries(buildTemplates((policy) => read(`iam/${policy}.json`))))
  writeFileSync(file(`cloudformation/${name}`), `${formatTemplate(template)}\n`);
for (const name of ['chart/Chart.yaml', '../docker-compose.yml']) {
  writeFileSync(
    file(name),
    read(name).replaceAll(/(?<=^version: |^appVersion: |image: rekindle:)\S+/gm, packageFile.version),
  );
}
