import { z } from 'zod';
import { label, objectName } from '../../contracts/name-schemas.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { newestOfEach } from '../../lib/newest-of-each.ts';
import { fieldsOf } from '../../lib/objects.ts';
import { readableMembers } from '../../lib/readable-members.ts';
import { vendorMessage } from '../../lib/vendor-message.ts';
import type { KubernetesObject } from '../kubernetes/api/port.ts';
import type { ChosenPoint, KastenPoint, KastenPoints } from './contract.ts';

/** Per namespace, counted separately for snapshots and exports. */
const maxPerNamespace = 5;

/** Labels that K10 sets on a RestorePointContent. */
export const labels = {
  namespace: 'k10.kasten.io/appNamespace',
  policy: 'k10.kasten.io/policyName',
  policyNamespace: 'k10.kasten.io/policyNamespace',
  appType: 'k10.kasten.io/appType',
  exportType: 'k10.kasten.io/exportType',
  exportProfile: 'k10.kasten.io/exportProfile',
  importProfile: 'k10.kasten.io/importProfile',
} as const;

const time = z.iso.datetime({ offset: true }).nullish();

/** K10 serves these objects itself, so the Kubernetes API server has not validated them. */
const restorePoint = z.object({
  metadata: z.object({ name: objectName, namespace: label('the name of a namespace') }),
  spec: z.object({ restorePointContentRef: z.object({ name: objectName }).nullish() }).nullish(),
  status: z.object({ scheduledTime: time, actionTime: time, logicalSizeBytes: z.number().min(0).nullish() }).nullish(),
});

const pointContent = z.object({
  metadata: z.object({ name: objectName, labels: z.record(z.string(), z.string()).nullish() }),
  status: z.object({ scheduledTime: time, actionTime: time }).nullish(),
});

/** Joins RestorePoints with their contents, and adds the contents whose RestorePoint was deleted. */
export function joinPointsWithContents(
  points: readonly KubernetesObject[],
  contents: readonly KubernetesObject[],
): Omit<KastenPoints, 'omitted'> {
  const read = readableMembers(points, (one) => restorePoint.parse(one), nameOf('RestorePoint'));
  const behind = readableMembers(contents, (one) => pointContent.parse(one), nameOf('RestorePointContent'));
  const byName = new Map(behind.values.map((content) => [content.metadata.name, content]));
  const listed = read.values.map(({ metadata, spec, status }): KastenPoint => {
    const content = byName.get(spec?.restorePointContentRef?.name ?? '');
    return {
      ...{ namespace: metadata.namespace, name: metadata.name, listed: true },
      content: content?.metadata.name ?? null,
      exported: isExported(content),
      takenAt: dataTime(content?.status) ?? dataTime(status),
      sizeBytes: status?.logicalSizeBytes ?? null,
    };
  });
  const referred = new Set(listed.map(({ content }) => content));
  const alone = behind.values.flatMap((content): KastenPoint[] => {
    const { name, labels: own } = content.metadata;
    const namespace = own?.[labels.namespace];
    if (referred.has(name) || namespace === undefined) return [];
    const takenAt = dataTime(content.status);
    return [{ namespace, name, listed: false, content: name, exported: isExported(content), takenAt, sizeBytes: null }];
  });
  return { points: [...listed, ...alone], skipped: [...read.skipped, ...behind.skipped] };
}

/** The newest restore points, each with its origin and any problem with its profile. */
export function summarizeKastenPoints(
  points: readonly KubernetesObject[],
  contents: readonly KubernetesObject[],
  profiles: readonly KubernetesObject[],
  keep: number = maxPerNamespace,
): KastenPoints {
  const { points: bare, skipped } = joinPointsWithContents(points, contents);
  const marksOf = new Map(contents.map(({ metadata }) => [metadata?.name, metadata?.labels]));
  const all = bare.map((point): KastenPoint => {
    const marks = marksOf.get(point.content ?? '') ?? {};
    const profile = marks[labels.importProfile] ?? marks[labels.exportProfile];
    const obstacle = point.exported || profile !== undefined ? profileObstacle(profile, profiles) : null;
    return {
      ...point,
      ...(labels.policy in marks && { policy: `${marks[labels.policyNamespace]}/${marks[labels.policy]}` }),
      ...(labels.importProfile in marks && { imported: true }),
      ...(obstacle !== null && { obstacle }),
    };
  });
  const { kept, omitted } = newestOfEach(all, {
    groupOf: ({ namespace, exported, imported, policy }) => `${namespace} ${exported} ${imported} ${policy}`,
    takenAt: ({ takenAt }) => takenAt,
    isGood: ({ content, obstacle }) => content !== null && obstacle === undefined,
    most: keep,
  });
  return { points: kept, omitted, skipped };
}

/** An export runs after its snapshot and holds no newer data: both share the scheduled time. */
function dataTime(status: z.output<typeof pointContent>['status']): string | null {
  return status?.scheduledTime ?? status?.actionTime ?? null;
}

function isExported(content: z.output<typeof pointContent> | undefined): boolean {
  return content?.metadata.labels?.[labels.exportType] !== undefined;
}

const nameOf = (kind: string) => (object: KubernetesObject) => `${kind} ${String(object.metadata?.name).slice(0, 100)}`;

/** @throws RekindleError `kasten-profile-unusable` */
export function resolveProfile(
  wanted: string | undefined,
  profiles: readonly KubernetesObject[],
): ChosenPoint['profile'] {
  const unusable = (why: string) => new RekindleError('kasten-profile-unusable', vendorMessage(why));
  if (!wanted) throw unusable('the export does not name its profile');
  const fullName = ({ metadata }: KubernetesObject) => `${metadata.namespace}/${metadata.name}`;
  const [found, another] = profiles.filter((one) => [one.metadata.name, fullName(one)].includes(wanted));
  if (found === undefined)
    throw unusable(`profile ${wanted} does not exist (available: ${profiles.map(fullName).join(', ') || 'none'})`);
  if (another !== undefined)
    throw unusable(`profile ${wanted} is ambiguous: use ${fullName(found)} or ${fullName(another)}`);
  const { validation = 'unknown' } = fieldsOf(found.status);
  if (validation !== 'Success') throw unusable(`profile ${fullName(found)} has validation status ${validation}`);
  return { namespace: found.metadata.namespace ?? '', name: found.metadata.name };
}

/** Why the profile is unusable, or null. */
function profileObstacle(wanted: string | undefined, profiles: readonly KubernetesObject[]): string | null {
  try {
    resolveProfile(wanted, profiles);
    return null;
  } catch (error) {
    if (error instanceof RekindleError) return error.message;
    throw error;
  }
}
