import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { ensurePart } from '../../../sandbox/parts/ensure-part.ts';

export interface Watch {
  readonly folder: string;
  /** Two free ports. */
  readonly ports: readonly [number, number];
  /** What is scraped, by job: each `host:port` that serves `/metrics`, and what its series are labelled with. */
  readonly jobs: Readonly<Record<string, { readonly targets: readonly string[]; readonly labels?: object }>>;
  /** Of the server that gets the alerts, and how Alertmanager proves there who it is. */
  readonly webhook: { readonly url: string; readonly http_config: object };
}

const rules = new URL('../../../deploy/monitoring/rules.yaml', import.meta.url);

/** A real Prometheus with the rules of `deploy/monitoring`, which fire at once here, and a real Alertmanager that repeats them every few seconds. */
export async function watchWithPrometheus({ folder, ports, jobs, webhook }: Watch): Promise<() => Promise<void>> {
  const { path } = await ensurePart('prometheus', console.log);
  const [prometheus, alertmanager] = ports;
  mkdirSync(folder, { recursive: true });
  const file = (name: string, content: unknown) => {
    writeFileSync(join(folder, name), typeof content === 'string' ? content : stringify(content), { mode: 0o600 });
    return join(folder, name);
  };
  file('rules.yaml', readFileSync(rules, 'utf8').replaceAll(/for: \d+[mh]/g, 'for: 1s'));
  const scraping = file('prometheus.yaml', {
    global: { scrape_interval: '1s', evaluation_interval: '1s' },
    rule_files: ['rules.yaml'],
    alerting: { alertmanagers: [{ static_configs: [{ targets: [`127.0.0.1:${alertmanager}`] }] }] },
    scrape_configs: Object.entries(jobs).map(([job_name, scraped]) => ({ job_name, static_configs: [scraped] })),
  });
  const routing = file('alertmanager.yaml', {
    route: {
      receiver: 'nobody',
      routes: [
        {
          receiver: 'rekindle',
          matchers: ['rekindle="true"'],
          group_wait: '0s',
          group_interval: '1s',
          repeat_interval: '3s',
        },
      ],
    },
    receivers: [
      { name: 'nobody' },
      {
        name: 'rekindle',
        webhook_configs: [webhook],
      },
    ],
  });
  const run = (program: string, args: readonly string[]): ChildProcess => {
    const log = openSync(join(folder, `${program}.log`), 'a');
    const command = [...withShare(path), join(path, 'bin', program), ...args];
    return spawn(command[0] ?? '', command.slice(1), { stdio: ['ignore', log, log], cwd: folder });
  };
  const started = [
    run('prometheus-alertmanager', [
      `--config.file=${routing}`,
      `--storage.path=${join(folder, 'alertmanager')}`,
      `--web.listen-address=127.0.0.1:${alertmanager}`,
      '--cluster.listen-address=',
    ]),
    run('prometheus', [
      `--config.file=${scraping}`,
      `--storage.tsdb.path=${join(folder, 'prometheus')}`,
      `--web.listen-address=127.0.0.1:${prometheus}`,
      // An alert that fires before Alertmanager listens is otherwise sent again only after a minute.
      '--rules.alert.resend-delay=1s',
    ]),
  ];
  return async () => {
    for (const child of started) {
      if (child.exitCode !== null) continue;
      child.kill('SIGKILL');
      await once(child, 'exit');
    }
  };
}

/**
 * Debian's Alertmanager reads its templates in `/usr/share`. Where the packages are only unpacked, it sees theirs there, in a mount namespace of
 * its own. The program takes the place of the shell, so that a signal reaches it.
 */
function withShare(path: string): readonly string[] {
  if (existsSync('/usr/share/prometheus/alertmanager/default.tmpl')) return [];
  const script = 'mount --bind "$0/share" /usr/share && exec "$@"';
  return ['unshare', '--map-root-user', '--mount', 'sh', '-c', script, path];
}

/** Serves metrics that a test makes anew for each scrape. */
export async function metricsOf(text: () => Promise<string>): Promise<{ readonly target: string; close(): void }> {
  const server: Server = createServer((_request, response) => {
    text().then(
      (body) => response.setHeader('content-type', 'text/plain; version=0.0.4').end(body),
      () => response.writeHead(503).end(),
    );
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { target: `127.0.0.1:${(server.address() as AddressInfo).port}`, close: () => server.close() };
}
