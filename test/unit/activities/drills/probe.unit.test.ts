import { expect, it } from 'vitest';
import type { ProbeInput } from '../../../../activities/drills/contract.ts';
import { probeProduction } from '../../../../activities/drills/probe.ts';
import type { KubernetesPort } from '../../../../activities/kubernetes/api/port.ts';
import { TestPace } from '../../../adapters/test-pace.ts';

it('probes the configured metadata endpoint instead of the default', async () => {
  const probed: string[] = [];
  const source = { getServer: async () => 'https://127.0.0.1:1' } as KubernetesPort;
  const drill = {
    getServer: async () => 'https://127.0.0.1:2',
    list: async () => [],
    read: async () => ({}),
    async exec({ command }: { command: readonly string[] }) {
      probed.push(...command.slice(4));
      return { status: 'success', stdout: '127.0.0.1:2 0\n127.0.0.1:1 1\n127.0.0.1:3 1' };
    },
  } as unknown as KubernetesPort;
  const input = { namespace: 'drill', from: 'probe', limitSeconds: 1 } as ProbeInput;
  const settings = { endpoints: [], metadataEndpoint: '127.0.0.1:3', image: 'busybox' };

  const { endpoints } = await probeProduction(source, drill, input, settings, new TestPace());

  expect(probed).toEqual(['127.0.0.1:2', '127.0.0.1:1', '127.0.0.1:3']);
  expect(endpoints).toContainEqual({ endpoint: '127.0.0.1:3', outcome: 'closed' });
});

it.each([
  ['shares their network', {}, 'pod drill/rekindle-drill-probe'],
  ['cannot stand for one on the host network', { hostNetwork: true }, null],
])('if no image has a shell, the probe pod %s', async (_title, spec, expected) => {
  const status = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] };
  const drill = {
    getServer: async () => 'https://127.0.0.1:2',
    list: async ({ kind }) =>
      kind === 'Pod' ? [{ metadata: { name: 'api', ownerReferences: [{}] }, spec, status }] : [],
    read: async () => ({}),
    exec: async ({ pod }) =>
      pod === 'api'
        ? { status: 'failure', stdout: '' }
        : { status: 'success', stdout: '127.0.0.1:2 0\n127.0.0.1:1 1\n127.0.0.1:3 1' },
  };
  const source = { getServer: async () => 'https://127.0.0.1:1' };
  const settings = { endpoints: [], metadataEndpoint: '127.0.0.1:3', image: 'busybox' };

  const { from } = await probeProduction(
    source,
    drill,
    { namespace: 'drill', from: 'restored', limitSeconds: 1 },
    settings,
    new TestPace(),
  );

  expect(from).toBe(expected);
});
