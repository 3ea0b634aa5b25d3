/** The real planner, steps, checks and activities on a fleet in memory: one group with one node in each of three zones. */
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { createKarpenterActivities } from '../../../../../activities/kubernetes/karpenter/activities.ts';
import { createAutoscalingActivities } from '../../../../../activities/kubernetes/node-groups/activities.ts';
import { createNodeActivities } from '../../../../../activities/kubernetes/nodes/activities.ts';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';
import { buildScenarioPlan } from '../../../../../workflows/engine/build-plan.ts';
import { withOutline } from '../../../../../workflows/engine/outline.ts';
import { readOnlyContext } from '../../../../../workflows/engine/scenario.ts';
import { verifyAll } from '../../../../../workflows/engine/verify.ts';
import { scenario } from '../../../../../workflows/scenarios/node-replacement/workflow.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';
import { withActivities } from '../../../../adapters/workflow-context.ts';
import { FakeFleet } from '../../../../worlds/nodes/fake-fleet.ts';
import { runSettings as settings } from '../../../../worlds/run-settings.ts';

export const zones = ['us-east-1a', 'us-east-1b', 'us-east-1c'];
export const [hostLabel, zoneLabel] = ['kubernetes.io/hostname', 'topology.kubernetes.io/zone'];
const [group, namespace] = ['workers-a', 'shop'];
const context = { ...readOnlyContext, recoveryId: 'recovery', workflowId: 'w', settings, report() {} };

export function pinTo(key: string, ...values: string[]) {
  return {
    nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator: 'In', values }] }] } },
  };
}

export const createLocalSpec = (node: string) => ({ local: { path: '/mnt/db' }, ...pinTo(hostLabel, node) });
export const ebsSpec = { csi: { driver: 'ebs.csi.aws.com', volumeHandle: 'vol-1' }, ...pinTo(zoneLabel, zones[1]) };

export class ZonalFleet extends FakeFleet {
  zonesWithCapacity = zones;
  readonly pace = new TestPace(Date.now());
  /** The instance and the node in the second zone. */
  readonly id: string;
  readonly node: string;
  readonly activities;

  constructor() {
    super({ nodes: 0, dead: 0, groups: [group], podsPerNode: 0 });
    const { region, kubernetes, pace } = this;
    region.table.set(group, { ...this.group, zones });
    region.chooseZone = ({ members }) => {
      const count = (zone: string) => members.filter((one) => one.zone === zone).length;
      return this.zonesWithCapacity.toSorted((one, other) => count(one) - count(other))[0];
    };
    void region.resize(group, { desired: 3, max: 3 });
    this.instances.push(...this.group.members.map(({ instanceId }) => instanceId));
    for (const node of this.instances.map(this.nodeOf)) this.label(node, { [hostLabel]: node });
    this.id = this.instances[1];
    this.node = this.nodeOf(this.id);
    const dependencies = { clusters: kubernetes.clusters, regions: { region: () => region }, pace };
    this.activities = {
      ...createAutoscalingActivities({ ...dependencies, groupsOf: () => this.listInventoryGroups() }),
      ...createNodeActivities(dependencies),
      ...createKarpenterActivities(dependencies),
      findFailingWorkloads: async () => [],
      readVcpuQuota: async () => ({ limit: 100, used: 1, each: [] }),
      readVeleroSettings: () => Promise.reject(new RekindleError('unavailable', 'no backup tool answers')),
    };
  }

  get group() {
    return this.region.table.get(group);
  }

  listZones(): string[] {
    return this.group.members.map(({ zone }) => zone).sort();
  }

  label(name: string, labels: Record<string, string>): void {
    this.kubernetes.edit(kinds.node, { name }, { metadata: { labels } });
  }

  forbid(...plurals: string[]): void {
    const list = this.kubernetes.list.bind(this.kubernetes);
    this.kubernetes.list = (kind, selection) =>
      plurals.includes(kind.plural)
        ? Promise.reject(new RekindleError('forbidden', kind.plural))
        : list(kind, selection);
  }

  /** PV `pv-NAME`, with PVC `data-NAME` if it is Bound. */
  addVolume(name: string, spec: object, phase = 'Bound', pvcMetadata = {}): void {
    const claimRef = { namespace, name: `data-${name}` };
    this.kubernetes.add(kinds.volume, {
      metadata: { name: `pv-${name}` },
      spec: { claimRef, ...spec },
      status: { phase },
    });
    if (phase === 'Bound')
      this.kubernetes.add(kinds.claim, {
        metadata: { ...claimRef, ...pvcMetadata },
        spec: { volumeName: `pv-${name}` },
      });
  }

  addPod(name: string, spec: object, kind = 'StatefulSet'): void {
    const ownerReferences = [{ apiVersion: 'apps/v1', kind, name, uid: name, controller: true }];
    this.kubernetes.add(kinds.pod, {
      metadata: { namespace, name, ownerReferences },
      spec: { nodeName: this.node, ...spec },
      status: { phase: 'Running' },
    });
  }

  addDatabase(pvSpec: object, podSpec = {}, kind?: string): void {
    this.addVolume('db', pvSpec);
    this.addPod(
      'db',
      { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data-db' } }], ...podSpec },
      kind,
    );
  }

  async listPods(): Promise<string[]> {
    return (await this.kubernetes.list(kinds.pod)).map(({ metadata }) => metadata.name).sort();
  }

  plan(options: object = { drainNodes: [this.node] }) {
    const admitted = {
      input: { cluster: 'prod', approval: 'automatic', maxUnhealthyPercent: 100, ...options },
      settings,
    };
    return this.#answer(async () => {
      const facts = await scenario.assess(admitted, context);
      const verdict = scenario.decide(admitted, facts, Date.now());
      const { plan } = buildScenarioPlan(scenario, verdict, { input: admitted.input, facts }, context);
      return { ...withOutline(plan, scenario, verdict.work, facts, admitted), work: verdict.work };
    });
  }

  /** With `cancelBefore`, only the steps before that one run. */
  execute({ work }, cancelBefore?: string) {
    return this.#answer(async () => {
      const memory = scenario.memory(work);
      const all = scenario.steps(work, memory, context);
      const steps = cancelBefore
        ? all.slice(
            0,
            all.findIndex(({ id }) => id === cancelBefore),
          )
        : all;
      for (const step of steps) await step.run();
      for (const step of steps.toReversed()) await step.undo?.run();
      const { evidence, ...remarks } = await verifyAll(scenario.verify(work, memory, context));
      const failed = evidence.filter(({ outcome }) => outcome !== 'proved');
      return { ...remarks, ...scenario.report(work, memory, Date.now()), failed };
    });
  }

  #answer<T>(run: () => Promise<T>): Promise<T> {
    return withActivities({ answer: (name, [input]) => this.activities[name](input) }, run);
  }
}
