/** Finds the references of restored objects to the source's account and region, and translates those that the inventory maps. */
import type { AwsReference } from '../../../contracts/aws-references.ts';
import { findReferences, replaceReferences } from '../../../contracts/aws-references.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { createYielder } from '../../../lib/concurrency.ts';
import { fieldsOf, groupBy } from '../../../lib/objects.ts';
import { formatList } from '../../../lib/text.ts';
import type { KubernetesObject } from '../../kubernetes/api/objects.ts';
import type { ModifierRule, Requirement } from '../core/contract.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import { describeSaved } from '../core/saved-objects.ts';
import { crdResource } from '../plan/definitions.ts';
import type { Modifiers, PatchOperation } from '../transform/modifiers.ts';
import { matchObjects } from '../transform/patches.ts';
import { withModifiers } from '../transform/prepare-object.ts';

/** Where a cluster runs. The account is null if the inventory does not show it. */
export interface AwsPlace {
  readonly cluster: string;
  readonly region: string;
  readonly accountId: string | null;
}

export interface Translation {
  readonly source: AwsPlace;
  readonly target: AwsPlace;
  readonly mapping: ReadonlyMap<string, string>;
}

/** A reference that the restored objects keep. */
export interface RemainingReference extends AwsReference {
  /** `Deployment shop/web` */
  readonly object: string;
  /** - `secret`: its value is never shown. - `embedded`: it is part of a longer string, which is not translated. */
  readonly place: 'image' | 'role' | 'load-balancer' | 'secret' | 'embedded' | 'other';
}

export interface ScannedObjects {
  /** They come after all other rules. */
  readonly rules: readonly ModifierRule[];
  readonly remaining: readonly RemainingReference[];
  /** After the translation: an object that uses each ECR image, and the IRSA role of each ServiceAccount, by `namespace/name`. */
  readonly images: ReadonlyMap<string, string>;
  readonly roles: ReadonlyMap<string, string>;
}

export const roleAnnotation = 'eks.amazonaws.com/role-arn';
const mayRefer = /amazonaws\.com|\.on\.aws|arn:aws|(subnet|sg|vpc|eipalloc|fs|fsap)-[0-9a-f]{8}|[a-z]-\d(\\?"|$)/;
const ignoredAnnotation = /^(kubectl\.kubernetes\.io\/last-applied-configuration|rekindle\.io\/)/;

/**
 * Rules pass through the workflow history, so only strings that cannot hold a secret are translated: a reference or a
 * list of them, with a flag or URL scheme before it, and a port, path or tag after it.
 */
function isTranslatable(text: string): boolean {
  const rest = text.replace(/^(--?[\w.-]+=|[a-z]+:\/\/)/, '');
  const isPlain = (part: string): boolean =>
    /^[\w+=.@/:*-]+$/.test(part) && part.startsWith(findReferences(part)[0]?.value ?? ' ');
  return text.length <= 4_096 && rest.split(/, ?/).every(isPlain);
}

/** `modifiers`: all other rules, so that the scan sees each object as the cluster would get it. */
export async function scanReferences(
  objects: readonly SavedObject[],
  modifiers: Modifiers,
  translation: Translation,
): Promise<ScannedObjects> {
  const rules: ModifierRule[] = [];
  const remaining: RemainingReference[] = [];
  const [images, roles] = [new Map<string, string>(), new Map<string, string>()];
  const pause = createYielder();
  for (const saved of objects) {
    await pause();
    const { resource, namespace, name } = saved;
    if (resource === 'namespaces' || resource === crdResource) continue;
    const patches: PatchOperation[] = [];
    for (const [path, text] of listStrings(saved, modifiers)) {
      const place = classifyPlace(resource, path, text);
      const isMapped = place !== 'secret' && place !== 'embedded';
      const translated = isMapped ? replaceReferences(text, translation.mapping) : text;
      if (translated !== text) patches.push({ operation: 'replace', path, value: translated });
      if (place === 'image') images.set(translated, describeSaved(saved));
      if (place === 'role') roles.set(`${namespace}/${name}`, translated);
      for (const reference of findReferences(text)) {
        const replacement = translation.mapping.get(reference.value);
        const isSettled = replacement === reference.value || (replacement !== undefined && isMapped);
        if (!isSettled && isOfSource(reference, translation))
          remaining.push({ ...reference, object: describeSaved(saved), place });
      }
    }
    if (patches.length > 0) rules.push({ conditions: matchObjects(saved, [name]), patches });
  }
  return { rules, remaining, images, roles };
}

function classifyPlace(resource: string, path: string, text: string): RemainingReference['place'] {
  if (resource === 'secrets') return 'secret';
  if (!isTranslatable(text)) return 'embedded';
  if (/\/(containers|initContainers)\/\d+\/image$/.test(path)) return 'image';
  if (resource === 'serviceaccounts' && path.endsWith(escapePointer(roleAnnotation))) return 'role';
  return /^\/metadata\/annotations\/(alb\.ingress\.|service\.beta\.kubernetes\.io~1aws-)/.test(path)
    ? 'load-balancer'
    : 'other';
}

/** An ID shows neither its region nor its account, and is the source's if the clusters differ in either. */
function isOfSource({ kind, region, accountId }: AwsReference, { source, target }: Translation): boolean {
  const isOtherRegion = source.region !== target.region;
  const isOtherAccount = source.accountId !== target.accountId;
  if (region === null && accountId === null && kind !== 'AWS endpoint') return isOtherRegion || isOtherAccount;
  return (
    (isOtherRegion && region === source.region) ||
    (isOtherAccount && accountId !== null && accountId === source.accountId)
  );
}

function escapePointer(field: string): string {
  return field.replaceAll('~', '~0').replaceAll('/', '~1');
}

/** The strings of an object that contain a reference, each with its JSON pointer. */
function listStrings(saved: SavedObject, modifiers: Modifiers): (readonly [string, string])[] {
  const { resource, object } = saved;
  if (resource === 'secrets') {
    return Object.values(fieldsOf(object.data)).map((value) => ['', Buffer.from(String(value), 'base64').toString()]);
  }
  if (!mayRefer.test(JSON.stringify(object))) return [];
  const { metadata, status: _status, ...fields } = getRestoredObject(saved, modifiers);
  // The restore gives an EBS volume its own zone and key.
  if (resource === 'persistentvolumes') {
    const handle = fieldsOf(fieldsOf(fields.spec).csi).volumeHandle;
    return typeof handle === 'string' ? [['/spec/csi/volumeHandle', handle]] : [];
  }
  const annotations = Object.entries(metadata.annotations ?? {}).filter(([name]) => !ignoredAnnotation.test(name));
  const found: (readonly [string, string])[] = [];
  const visit = (value: unknown, path: string): void => {
    if (typeof value === 'string' && findReferences(value).length > 0) found.push([path, value]);
    if (typeof value !== 'object' || value === null) return;
    for (const [field, inner] of Object.entries(value)) {
      // Velero puts a path into JSON without escaping it. Selectors must keep matching their labels.
      if (!/["\\]|^(labels|matchLabels|selector)$/.test(field)) visit(inner, `${path}/${escapePointer(field)}`);
    }
  };
  visit({ ...fields, metadata: { annotations: Object.fromEntries(annotations) } }, '');
  return found;
}

function getRestoredObject(saved: SavedObject, modifiers: Modifiers): KubernetesObject {
  try {
    // Item actions change the positions in lists, so they are applied even if no rule matches.
    return withModifiers(saved, { modifiers: { ...modifiers, rules: 1, meets: () => true } }) ?? saved.object;
  } catch (error) {
    // Only Velero applies a strategic patch.
    if (error instanceof RekindleError) return saved.object;
    throw error;
  }
}

/**
 * One requirement for each reference. `isRehearsal`: the source counts as lost, so an image or role that exists only
 * there is unmet too.
 */
export function describeRemaining(
  remaining: readonly RemainingReference[],
  { source, target }: Translation,
  isRehearsal: boolean,
): Requirement[] {
  const groups = groupBy(remaining, ({ place, value, object }) => `${place} ${place === 'secret' ? object : value}`);
  return [...groups.values()].map((uses): Requirement => {
    const { kind, value, place } = uses[0] as RemainingReference;
    const objects = formatList([...new Set(uses.map(({ object }) => object))], 3);
    if (place === 'secret') {
      const detail = `${objects} refers to ${source.cluster}’s ${[...new Set(uses.map((one) => one.kind))].join(' and ')}`;
      return { detail, next: `Secrets are not translated. Update it in ${target.cluster}.`, isUnmet: false };
    }
    const detail = `${source.cluster}’s ${kind} ${value} is still used by ${objects}`;
    if (place === 'embedded') {
      const next = 'It is part of a longer string, which is not translated. Change it with `modifiers`.';
      return { detail, next, isUnmet: false };
    }
    // A load balancer can use only the certificates, subnets and security groups of its own region.
    const isUnmet =
      place === 'load-balancer'
        ? source.region !== target.region
        : isRehearsal && (place === 'image' || place === 'role');
    const next = `Map it in \`${describeMappingField({ source, target })}\` of the inventory. Objects that are already restored then need \`existing: update\`.`;
    return { detail, next, isUnmet, unmapped: value };
  });
}

export function describeMappingField({ source, target }: Pick<Translation, 'source' | 'target'>): string {
  return `clusters.${target.cluster}.standbyFor.${source.cluster}.references`;
}
