/** The front's admin port, typed. Every method throws when the front does not answer or refuses. */

import { accountId, homeRegion } from './account.ts';
import type { Stack } from './cloudformation/stack.ts';
import type { StatusCheck } from './ec2/instance.ts';
import type { EksCluster, EksClusterSettings, NodeGroupSettings } from './eks/cluster.ts';
import type { ForeignSnapshot, GenerationStatus, ReceivedNotice, ServiceMarks } from './front/admin.ts';
import type { Attachment, IamSettings } from './front/attachments.ts';
import { FaultKind, type FaultRule, type StandingFaults } from './front/faults.ts';
import type { JournalEntry, JournalQuery } from './front/journal.ts';
import type { Timing } from './front/timing.ts';
import type { ZoneOutage } from './zones/outage.ts';

export { joinTag } from './join-tag.ts';
export type { FaultRule, ForeignSnapshot, GenerationStatus, JournalEntry, JournalQuery, StandingFaults, Timing };
export { FaultKind };

/** Which calls a fault strikes, and how often. See FaultRule. */
export type FaultTarget = Pick<FaultRule, 'service' | 'action' | 'remaining' | 'probability' | 'userAgent'>;

export class FrontAdmin {
  private readonly endpoint: string;
  private readonly account: string;
  private readonly region: string;

  /** @param endpoint `http://127.0.0.1:<admin port>` */
  constructor(endpoint: string, account: string = accountId, region: string = homeRegion) {
    this.region = region;
    this.account = account;
    this.endpoint = endpoint.replace(/\/$/, '');
  }

  health(): Promise<{ readonly pid: number; readonly generation?: string }> {
    return this.call('GET', '/health');
  }

  /** Whether the emulator still has what was seeded. */
  generation(): Promise<GenerationStatus> {
    return this.call('GET', '/generation');
  }

  /** Marks the emulator's present life as the one that is seeded. */
  markGeneration(): Promise<GenerationStatus> {
    return this.call('POST', '/generation');
  }

  /** Forgets every resource, bucket, fault, journal entry and volume directory. */
  reset(): Promise<void> {
    return this.call('POST', '/reset');
  }

  timing(): Promise<Timing> {
    return this.call('GET', '/timing');
  }

  setTiming(changes: Partial<Timing>): Promise<Timing> {
    return this.call('PUT', '/timing', changes);
  }

  /** Sets the nominal GiB that the application has written to the volume in all. */
  setWritten(volumeId: string, writtenGiB: number): Promise<void> {
    return this.call('PUT', `/volumes/${volumeId}`, { writtenGiB });
  }

  finishInitialization(volumeId: string): Promise<void> {
    return this.call('PUT', `/volumes/${volumeId}`, { initializedAt: Date.now() });
  }

  setIam(changes: Partial<IamSettings>): Promise<void> {
    return this.call('PUT', '/iam', changes);
  }

  /** Creates or updates a CloudFormation stack. */
  deployStack(name: string, stack: Stack): Promise<void> {
    return this.call('PUT', `/stacks/${name}`, stack);
  }

  attachPolicy(attachment: Attachment): Promise<void> {
    return this.call('POST', '/iam/attachments', attachment);
  }

  /** New snapshots of the volume stay pending for that long. Default: all snapshots and copies. */
  slowSnapshots(ms: number, volumeId = '*'): Promise<void> {
    return this.call('PUT', `/slow-snapshots/${volumeId}`, { ms });
  }

  /** Pending snapshots progress as if that much time had passed. */
  advanceSnapshots(ms: number, volumeId = '*'): Promise<void> {
    return this.call('POST', `/slow-snapshots/${volumeId}/advance`, { ms });
  }

  /** Completes pending snapshots and reverts `slowSnapshots`. */
  finishSnapshots(volumeId = '*'): Promise<void> {
    return this.call('DELETE', `/slow-snapshots/${volumeId}`);
  }

  faults(): Promise<{ readonly rules: FaultRule[]; readonly standing: StandingFaults }> {
    return this.call('GET', '/faults');
  }

  addFault(rule: Omit<FaultRule, 'id'>): Promise<FaultRule> {
    return this.call('POST', '/faults', rule);
  }

  removeFault(id: string): Promise<void> {
    return this.call('DELETE', `/faults/${encodeURIComponent(id)}`);
  }

  /** Takes every rule of that kind away; every rule when no kind is given. Standing faults stay. */
  async removeFaults(kind?: FaultKind): Promise<void> {
    if (kind === undefined) return this.call('DELETE', '/faults');
    const { rules } = await this.faults();
    for (const rule of rules) if (rule.kind === kind) await this.removeFault(rule.id);
  }

  throttle(target: FaultTarget = {}): Promise<FaultRule> {
    return this.addFault({ ...target, kind: FaultKind.throttle });
  }

  fail(target: FaultTarget & Pick<FaultRule, 'code' | 'status'> = {}): Promise<FaultRule> {
    return this.addFault({ ...target, kind: FaultKind.error });
  }

  /** The effect happens; the caller sees a broken connection. */
  loseReply(target: FaultTarget): Promise<FaultRule> {
    return this.addFault({ ...target, kind: FaultKind.replyLost });
  }

  /** The caller sees a broken connection; nothing has happened. */
  loseRequest(target: FaultTarget): Promise<FaultRule> {
    return this.addFault({ ...target, kind: FaultKind.requestLost });
  }

  delay(target: FaultTarget, ms: number): Promise<FaultRule> {
    return this.addFault({ ...target, kind: FaultKind.latency, ms });
  }

  setStandingFaults(changes: Partial<StandingFaults>): Promise<StandingFaults> {
    return this.call('PUT', '/standing-faults', changes);
  }

  /** Null ends the outage. */
  setZoneOutage(zone: string, outage: ZoneOutage | null): Promise<void> {
    return this.call('PUT', `/zones/${encodeURIComponent(zone)}`, { outage });
  }

  /** The next volumes fail after CreateVolume succeeded: they end in the state `error`, or are gone. */
  failNextVolumes(count: number, end: StandingFaults['failingVolumesEnd'] = 'error'): Promise<StandingFaults> {
    return this.setStandingFaults({ failingVolumes: count, failingVolumesEnd: end });
  }

  /** The next volumes made of the snapshot end in the state `error`; those of other snapshots are as they were. */
  async failNextVolumesOf(snapshotId: string, count: number): Promise<void> {
    await this.call('PUT', `/failing-snapshots/${snapshotId}`, { count });
  }

  /** Takes a volume away behind everybody's back, attached or not, with its data. */
  deleteVolume(volumeId: string): Promise<void> {
    return this.call('DELETE', `/volumes/${volumeId}`);
  }

  /** Once the volume is deleted, a caller whose policy needs its tags gets UnauthorizedOperation. `*`: every volume. */
  denyOnceDeleted(volumeId: string): Promise<void> {
    return this.call('PUT', `/denied-once-deleted/${volumeId}`, {});
  }

  /** Makes the volume fail its status check. EnableVolumeIO ends `io-disabled`. */
  impairVolume(volumeId: string, impairment: 'io-disabled' | 'stalled' = 'io-disabled'): Promise<void> {
    return this.call('PUT', `/volumes/${volumeId}`, { impairment });
  }

  markSnapshot(snapshotId: string, marks: ServiceMarks): Promise<void> {
    return this.call('PUT', `/snapshots/${snapshotId}`, marks);
  }

  addForeignSnapshot(snapshot: ForeignSnapshot): Promise<{ readonly snapshotId: string }> {
    return this.call('POST', '/foreign-snapshots', snapshot);
  }

  setStatusChecks(
    instanceId: string,
    checks: { readonly system?: StatusCheck; readonly instance?: StatusCheck },
  ): Promise<void> {
    return this.call('PUT', `/instances/${instanceId}/checks`, checks);
  }

  /** The instance ends by itself, as when its host fails. `stopping`: it hangs there. */
  endInstance(instanceId: string, state: 'stopping' | 'stopped' | 'terminated'): Promise<void> {
    return this.call('POST', `/instances/${instanceId}/end`, { state });
  }

  /** Changes the EKS cluster of that name, or creates it. */
  setEksCluster(name: string, settings: Partial<EksClusterSettings>): Promise<EksCluster> {
    return this.call('PUT', `/eks-clusters/${name}`, settings);
  }

  /** Changes or creates a managed node group, and gives its Auto Scaling groups EKS's tags. Null deletes it and the tags. */
  setEksNodeGroup(cluster: string, name: string, settings: Partial<NodeGroupSettings> | null): Promise<void> {
    return this.call('PUT', `/eks-clusters/${cluster}/node-groups`, { name, settings });
  }

  /** Null deletes the access entry. The API server still accepts a token for 10 s after its last review. */
  setEksAccessEntry(cluster: string, principalArn: string, kubernetesGroups: readonly string[] | null): Promise<void> {
    return this.call('PUT', `/eks-clusters/${cluster}/access-entries`, { principalArn, kubernetesGroups });
  }

  journal(query: JournalQuery = {}): Promise<JournalEntry[]> {
    const parameters = new URLSearchParams();
    for (const [name, value] of Object.entries(query)) parameters.set(name, String(value));
    return this.call('GET', `/journal?${parameters}`);
  }

  /** How many calls of an action were carried out: faults that struck before the effect are not counted. */
  async carriedOut(action: string, query: Omit<JournalQuery, 'action' | 'carriedOut'> = {}): Promise<number> {
    return (await this.journal({ ...query, action, carriedOut: true })).length;
  }

  /** The number of the newest journal entry, for `after`. */
  async journalMark(): Promise<number> {
    return (await this.call<{ number: number }>('GET', '/journal/last')).number;
  }

  /** What recoveries told people, in no order. */
  notices(): Promise<ReceivedNotice[]> {
    return this.call('GET', '/notices');
  }

  clearJournal(): Promise<void> {
    return this.call('DELETE', '/journal');
  }

  private async call<T>(method: string, path: string, body?: unknown): Promise<T> {
    const response = await fetch(this.endpoint + path, {
      method,
      headers: { 'content-type': 'application/json', 'x-account': this.account, 'x-region': this.region },
      ...(body !== undefined && { body: JSON.stringify(body) }),
    });
    const content = (await response.json()) as T & { error?: string };
    if (!response.ok) throw new Error(`the front's admin port refused ${method} ${path}: ${content.error}`);
    return content;
  }
}
