import { z } from 'zod';
import type { EarlierDrill } from '../../contracts/recovery/drill.ts';
import type { RecoveryIdentity } from '../../contracts/recovery/identity.ts';
import type { CheckAnswer, LocatedCheck } from '../databases/contract.ts';
import { inputsOf } from '../runtime/checked-inputs.ts';
import {
  autoScalingGroup,
  awsId,
  backupStore,
  identity,
  name,
  objectName,
  ofCluster,
  recoveryId,
  region,
  seconds,
  store,
  text,
  workflowId,
} from '../runtime/input-fields.ts';
import type { BackupStore } from '../velero/api/contract.ts';

/** From the namespace in the source to that in the drill cluster. */
export type NamesInDrill = Readonly<Record<string, string>>;

export interface SurveyGroundInput {
  readonly source: string;
  readonly cluster: string;
  /** Names that are wanted in the drill cluster. */
  readonly namespaces: readonly string[];
  /** Of the drill that asks: others of the same two clusters may have left something. */
  readonly workflowId: string;
}

/** Whether the drill cluster is one of its own, and what is in it that concerns a drill. */
export interface DrillGround {
  /** Both are known by the same uid of their `kube-system`. */
  readonly sameCluster: boolean;
  /** Machines that are nodes of both, at most 20. */
  readonly sharedNodes: readonly string[];
  readonly nodes: { readonly source: number; readonly drill: number };
  /** Namespaces of the drill cluster, by what is wanted of them: those names that are taken. */
  readonly taken: readonly string[];
  /** What drills left that ended without cleaning up, such as one whose workflow was terminated. */
  readonly leftovers: readonly Leftover[];
  /** Whether the inventory lets drills break the cluster on purpose. */
  readonly mayBreak: boolean;
  /** Nodes of the drill cluster that carry no control plane, with the instances behind them, at most 500. */
  readonly workers: readonly WorkerNode[];
}

export interface WorkerNode {
  readonly name: string;
  readonly instanceId: string;
  readonly zone: string;
}

export interface BreakInput extends RecoveryIdentity {
  readonly cluster: string;
  readonly region: string;
  /** Instances that are stopped, hard. */
  readonly instanceIds: readonly string[];
  /** Auto Scaling groups that would replace them: that is suspended first. */
  readonly groups: readonly string[];
  /** Namespaces of this drill that are deleted. */
  readonly namespaces: readonly string[];
  /** EBS volumes behind claims of this drill: torn from their instances, and deleted. */
  readonly volumeIds: readonly string[];
}

export interface ResumeReplacementInput extends RecoveryIdentity {
  readonly cluster: string;
  readonly region: string;
  readonly groups: readonly string[];
}

export interface Leftover {
  readonly recoveryId: string;
  readonly workflowId: string;
  readonly namespaces: readonly string[];
}

export interface FindEarlierInput {
  readonly source: string;
  readonly cluster: string;
  readonly region: string;
  readonly bucket: string;
}

export interface EarlierDrills {
  /** The newest first, at most 20. */
  readonly drills: readonly EarlierDrill[];
  /** Reports that were altered or cannot be read, with the reason. */
  readonly skipped: readonly string[];
}

export interface IsolateInput extends RecoveryIdentity {
  readonly source: string;
  readonly cluster: string;
  readonly namespaces: NamesInDrill;
}

export interface ProbeInput extends RecoveryIdentity {
  readonly source: string;
  readonly cluster: string;
  /** Of the drill cluster. */
  readonly namespace: string;
  /** `probe`: a pod for this question alone; `restored`: one that came back from the backup. */
  readonly from: 'probe' | 'restored';
  readonly limitSeconds: number;
}

export interface ProbeAnswer {
  /** `pod drill-production/db-0`; null: there was none to ask from. */
  readonly from: string | null;
  /** Whether the pod could open a connection that it may open: without it, nothing that failed says anything. */
  readonly control: 'open' | 'closed' | 'unknown';
  readonly endpoints: readonly {
    readonly endpoint: string;
    readonly outcome: 'open' | 'closed' | 'unknown';
  }[];
}

export interface CheckDataInput {
  readonly source: string;
  readonly cluster: string;
  readonly namespaces: NamesInDrill;
  readonly recoveryId: string;
  readonly limitSeconds: number;
}

/** A check of the source's inventory, as it answered in the drill; the check names the namespace of the source. */
export interface CheckedData {
  readonly check: LocatedCheck;
  readonly answer: CheckAnswer;
}

export interface RemainsInput {
  readonly cluster: string;
  readonly region: string;
  readonly veleroNamespace: string;
  /** The drill whose remains are looked for. */
  readonly recoveryId: string;
  /** Volumes of EC2 that were seen before, and must be gone. */
  readonly volumeIds: readonly string[];
  /** Where the Velero of the source keeps its backups: nothing of a drill may be there. */
  readonly store: BackupStore;
}

export interface DrillVolume {
  readonly name: string;
  readonly uid: string;
  readonly driver: string | null;
  /** Of EC2; null for another driver. */
  readonly volumeId: string | null;
  /** In a namespace of the drill; null where none is bound to it. */
  readonly claim: { readonly namespace: string; readonly name: string } | null;
}

/** Everything that a drill has made and that is still there. */
export interface DrillRemains {
  readonly namespaces: readonly { readonly name: string; readonly uid: string }[];
  readonly volumes: readonly DrillVolume[];
  /** Definitions of custom kinds that came along. */
  readonly definitions: readonly { readonly name: string; readonly uid: string }[];
  /** The placeholder IngressClass, if the drill created it and nothing else uses it. */
  readonly ingressClasses?: readonly { readonly name: string; readonly uid: string }[];
  readonly restores: readonly string[];
  readonly locations: readonly string[];
  readonly configMaps: readonly string[];
  /** Those of `volumeIds` that EC2 still has. */
  readonly ec2Volumes: readonly string[];
  /** Keys in the bucket of the source's backups, at most 20. */
  readonly bucketObjects: readonly string[];
}

export interface RemoveRemainsInput extends RecoveryIdentity {
  readonly cluster: string;
  readonly veleroNamespace: string;
  readonly remains: DrillRemains;
  readonly limitSeconds: number;
}

/** Names here are Temporal activity types. */
export interface DrillActivities {
  surveyDrillGround(input: SurveyGroundInput): Promise<DrillGround>;
  findEarlierDrills(input: FindEarlierInput): Promise<EarlierDrills>;
  isolateNamespaces(input: IsolateInput): Promise<string>;
  probeProduction(input: ProbeInput): Promise<ProbeAnswer>;
  breakDrillCluster(input: BreakInput): Promise<string>;
  resumeReplacement(input: ResumeReplacementInput): Promise<string>;
  checkDrillData(input: CheckDataInput): Promise<readonly CheckedData[]>;
  findDrillRemains(input: RemainsInput): Promise<DrillRemains>;
  removeDrillRemains(input: RemoveRemainsInput): Promise<string>;
}

const namesInDrill = z.record(name, name);
const between = { source: name, ...ofCluster } as const;
const object = z.object({ name: objectName, uid: text });
const remains = z.object({
  namespaces: z.array(z.object({ name, uid: text })),
  volumes: z.array(
    z.object({
      name: objectName,
      uid: text,
      driver: objectName.nullable(),
      volumeId: awsId.nullable(),
      claim: z.object({ namespace: name, name: objectName }).nullable(),
    }),
  ),
  definitions: z.array(object),
  ingressClasses: z.exactOptional(z.array(object)),
  restores: z.array(objectName),
  locations: z.array(objectName),
  configMaps: z.array(objectName),
  ec2Volumes: z.array(awsId),
  bucketObjects: z.array(text),
});

export const drillInputs = inputsOf<DrillActivities>()({
  surveyDrillGround: z.strictObject({ ...between, namespaces: z.array(name), workflowId }),
  findEarlierDrills: z.strictObject({ ...between, ...store }),
  isolateNamespaces: z.strictObject({ ...between, ...identity, namespaces: namesInDrill }),
  probeProduction: z.strictObject({
    ...between,
    ...identity,
    namespace: name,
    from: z.enum(['probe', 'restored']),
    limitSeconds: seconds,
  }),
  breakDrillCluster: z.strictObject({
    ...ofCluster,
    ...identity,
    region,
    instanceIds: z.array(awsId),
    groups: z.array(autoScalingGroup),
    namespaces: z.array(name),
    volumeIds: z.array(awsId),
  }),
  resumeReplacement: z.strictObject({ ...ofCluster, ...identity, region, groups: z.array(autoScalingGroup) }),
  checkDrillData: z.strictObject({ ...between, recoveryId, namespaces: namesInDrill, limitSeconds: seconds }),
  findDrillRemains: z.strictObject({
    ...ofCluster,
    region,
    veleroNamespace: name,
    recoveryId,
    volumeIds: z.array(awsId),
    store: z.object(backupStore),
  }),
  removeDrillRemains: z.strictObject({
    ...ofCluster,
    ...identity,
    veleroNamespace: name,
    remains,
    limitSeconds: seconds,
  }),
});
