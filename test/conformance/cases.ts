import type { ModifierRule } from '../../activities/restore/core/contract.ts';

/** One restore, said once for both sides. */
export interface ConformanceCase {
  readonly title: string;
  readonly namespaces: readonly string[] | null;
  readonly resources?: readonly string[];
  /** As kubectl takes it. */
  readonly selector?: string;
  readonly mapping?: Readonly<Record<string, string>>;
  readonly modifiers?: readonly ModifierRule[];
  readonly keepNodePorts?: boolean;
  readonly existing?: 'keep' | 'update';
  /** Services whose node port another one has by then: Velero gives them up, and we give them other ports. */
  readonly onlyOurs?: readonly string[];
}

const patch = (operation: string, path: string, value = '') => ({ operation, path, value });

export const conformanceCases: readonly ConformanceCase[] = [
  { title: 'everything', namespaces: null },
  {
    title: 'a namespace under another name, changed by modifiers',
    namespaces: ['shop'],
    mapping: { shop: 'copy' },
    onlyOurs: ['services copy/applied', 'services copy/balanced'],
    modifiers: [
      {
        conditions: { groupResource: 'deployments.apps', matches: [{ path: '/spec/replicas', value: '2' }] },
        patches: [
          patch('test', '/spec/template/spec/containers/0/name', 'web'),
          patch('replace', '/spec/replicas', '0'),
          patch('add', '/spec/template/spec/containers/0/env/-', '{"name": "B", "value": "2"}'),
          patch('add', '/metadata/annotations/said', '"0"'),
        ],
      },
      {
        conditions: { groupResource: 'deployments.apps', matches: [{ path: '/spec/replicas', value: '0' }] },
        patches: [
          patch('add', '/metadata/annotations/never', 'the conditions are those of the object before the rules'),
        ],
      },
      {
        conditions: { groupResource: 'statefulsets.*', namespaces: ['sh*'], resourceNameRegex: 'b$' },
        patches: [patch('replace', '/spec/replicas', '1'), patch('test', '/spec/serviceName', 'other')],
      },
      {
        conditions: { groupResource: 'c{onfigmaps,ronjobs.batch}', resourceNameRegex: '^(settings|nightly)$' },
        mergePatches: [
          { patchData: 'metadata:\n  finalizers: null\n  labels: {changed: "yes"}\n' },
          { patchData: '{"metadata": {"annotations": {"a": "b", "c": null}}}' },
        ],
      },
    ],
  },
  {
    title: 'some kinds, with their node ports',
    namespaces: ['shop'],
    resources: ['services', 'widgets.example.org', 'persistentvolumeclaims', 'persistentvolumes'],
    mapping: { shop: 'part' },
    onlyOurs: ['services part/applied', 'services part/balanced'],
    keepNodePorts: true,
  },
  {
    title: 'what a selector takes',
    namespaces: ['shop'],
    selector: 'app in (web, other)',
    mapping: { shop: 'chosen' },
  },
  {
    title: 'what was changed or deleted since, in its place',
    namespaces: ['shop'],
    resources: ['configmaps', 'services', 'deployments.apps', 'rolebindings.rbac.authorization.k8s.io'],
    existing: 'update',
  },
];
