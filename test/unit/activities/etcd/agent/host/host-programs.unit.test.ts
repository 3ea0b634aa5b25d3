/** What an agent starts, and how it reads what the static pods were started with. */
import { describe, expect, it } from 'vitest';
import { mountOf, mountsOf, onHost } from '../../../../../../activities/etcd/agent/host/host-paths.ts';
import { runTool } from '../../../../../../activities/etcd/agent/host/run-tool.ts';
import { type ContainerSpec, readCommandLine } from '../../../../../../activities/etcd/agent/host/static-pod.ts';

describe('a program', () => {
  const shell = (script: string, more: object = {}) =>
    runTool({ program: '/bin/sh', args: ['-c', script], env: { ONLY: 'this' }, limitSeconds: 30, ...more });

  it('gives its output and its end, and has no other environment than its own', async () => {
    const ended = await shell('echo "$ONLY $HOME"; echo bad >&2; exit 3');
    expect(ended).toEqual({ exitCode: 3, stdout: 'this \n', stderr: 'bad\n' });
  });

  it('that is not there is told as a host that lacks it', async () => {
    const missing = runTool({ program: '/nowhere/etcdctl', args: [], env: {}, limitSeconds: 1 });
    await expect(missing).rejects.toMatchObject({
      code: 'host-not-ready',
      message: '/nowhere/etcdctl cannot be run on this host',
    });
  });

  it('that hangs is ended at its limit, and told with what it was to do', async () => {
    const hanging = runTool({ program: '/bin/sleep', args: ['60'], env: {}, limitSeconds: 0.05 });
    await expect(hanging).rejects.toMatchObject({
      code: 'unavailable',
      message: '/bin/sleep 60 was killed by SIGKILL',
    });
  });

  it('ends with the activity that started it', async () => {
    const controller = new AbortController();
    const running = shell('exec sleep 60', { signal: controller.signal });
    controller.abort(new Error('cancelled'));
    await expect(running).rejects.toThrow('cancelled');
  });
});

describe('the flags of a static pod', () => {
  const flagsOf = (container: ContainerSpec, program = 'etcd') => readCommandLine(program, container);

  it.each<[string, ContainerSpec, Record<string, string>]>([
    [
      'in each of their forms',
      { command: ['etcd', '--a=1', '-b=2', '--c', '3', '--d', '--e'] },
      { a: '1', b: '2', c: '3', d: 'true', e: 'true' },
    ],
    [
      'of command and arguments, the last word on each',
      { command: ['/usr/local/bin/etcd', '--a=1'], args: ['--a=2'] },
      { a: '2' },
    ],
    ['after a wrapper', { command: ['nice', '-n', '5', 'etcd', '--a=1'] }, { a: '1' }],
    [
      'of the environment, where the command line says nothing else',
      {
        command: ['etcd', '--a-b=1'],
        env: [
          { name: 'ETCD_A_B', value: '2' },
          { name: 'ETCD_C', value: '3' },
          { name: 'ETCD_D' },
          { name: 'X', value: '4' },
        ],
      },
      { 'a-b': '1', c: '3' },
    ],
    [
      'with values of the environment put in',
      { command: ['etcd', '--a=$(HOST)/$(NONE)'], env: [{ name: 'HOST', value: 'h' }] },
      { a: 'h/$(NONE)' },
    ],
    ['with what follows the first equals sign, over lines', { command: ['etcd', '--a=b=c\nd'] }, { a: 'b=c\nd' }],
  ])('are read %s', (_how, container, flags) => {
    expect(flagsOf(container).flags).toEqual(flags);
  });

  it.each<[string, ContainerSpec, string, RegExp | null]>([
    ['another program', { command: ['sh', '-c', 'etcd --a=1'] }, 'etcd', /does not start etcd directly/],
    ['a name that only ends alike', { command: ['my-etcd'] }, 'etcd', /does not start etcd directly/],
    ['settings from elsewhere', { command: ['etcd'], envFrom: [{}] }, 'etcd', /envFrom/],
    [
      'a value that the cluster computes',
      { command: ['etcd'], env: [{ name: 'ETCD_NAME', valueFrom: {} }] },
      'etcd',
      /value of ETCD_NAME/,
    ],
    ['a file of settings', { command: ['etcd', '--config-file=a'] }, 'etcd', /--config-file/],
    ['an unknown value', { command: ['etcd', '--a=$(X)'] }, 'etcd', /the value of --a is not/],
    [
      'an unknown port',
      { command: ['kube-scheduler', '--secure-port=$(X)'] },
      'kube-scheduler',
      /value of --secure-port/,
    ],
    [
      'an unknown value that nobody needs',
      { command: ['kube-scheduler', '--v=$(X)'], envFrom: [{}] },
      'kube-scheduler',
      null,
    ],
  ])('are doubted by %s', (_what, container, program, unclear) => {
    const told = flagsOf(container, program).unclear;
    expect(told).toEqual(unclear === null ? [] : [expect.stringMatching(unclear)]);
  });
});

describe('a path of a container', () => {
  const volumes = [
    { name: 'data', hostPath: { path: '/srv/etcd' } },
    { name: 'root', hostPath: { path: '/' } },
    { name: 'odd', hostPath: { path: 'relative' } },
    { name: 'lost' },
  ];
  const mounts = mountsOf(volumes, [
    { name: 'root', mountPath: '/host' },
    { name: 'data', mountPath: '/var/lib/etcd/' },
    { name: 'data', mountPath: '/var/lib/etcd/deep', subPath: 'below' },
    { name: 'data', mountPath: '/computed', subPathExpr: '$(X)' },
    { name: 'odd', mountPath: '/odd' },
    { name: 'lost', mountPath: '/lost' },
    { name: 'unknown', mountPath: '/unknown' },
  ]);

  it.each([
    ['/var/lib/etcd', '/srv/etcd'],
    ['/var/lib/etcd/member/../x', '/srv/etcd/x'],
    ['/var/lib/etcd/deep/a', '/srv/etcd/below/a'],
    ['/var/lib/etcd-other', null],
    ['/host/etc', '/etc'],
    ['/computed/a', null],
    ['/odd/a', null],
    ['/lost/a', null],
    ['/unknown/a', null],
    ['var/lib/etcd', null],
    ['/elsewhere', null],
  ])('%s is %s on the host', (path, expected) => {
    expect(onHost(mounts, path)).toBe(expected);
  });

  it('is seen through the innermost mount, also where all of the container is one', () => {
    expect(mountOf(mounts, '/var/lib/etcd/deep/a')?.inContainer).toBe('/var/lib/etcd/deep');
    const all = mountsOf([{ name: 'a', hostPath: { path: '/x' } }], [{ name: 'a', mountPath: '/' }]);
    expect(onHost(all, '/etc/a')).toBe('/x/etc/a');
    expect(mountOf([], '/a')).toBeNull();
    expect(mountsOf()).toEqual([]);
  });
});
