/**
 * Reads the contents of a restore point. Manifests can be Secrets, so only names, labels and PVC identities leave this
 * module.
 */
import { createHash } from 'node:crypto';
import { z } from 'zod';
import { objectName } from '../../contracts/name-schemas.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import type { KubernetesPort } from '../kubernetes/api/port.ts';
import { kastenKinds, withDetails } from './kinds.ts';

export const claims = 'persistentvolumeclaims';

export interface Artifact {
  /** `deployments.apps` */
  readonly resource: string;
  readonly name: string;
  /** Null if K10 does not return the manifest. */
  readonly labels: Readonly<Record<string, string>> | null;
  /** Set for a PVC whose manifest K10 returns. */
  readonly identity?: { readonly uid: string | undefined; readonly volumeName: string | undefined };
}

export interface RestorePointContents {
  readonly artifacts: readonly Artifact[];
  readonly digest: string;
}

/** The action names each object, and must fit into one request. */
const maxArtifacts = 10_000;

const spec = z.object({
  group: z
    .string()
    .regex(/^[-a-z0-9.]{0,253}$/)
    .nullish(),
  resource: z.string().regex(/^[-a-z0-9]{1,63}$/),
  // In a filter, an empty name or a wildcard would match other objects.
  name: objectName.regex(/^[^*?]+$/),
  config: z.unknown().optional(),
});

/** Artifacts without `spec` are volume data. */
const details = z.object({
  metadata: z.object({ uid: z.string().nullish() }),
  status: z.object({
    restorePointDetails: z.object({
      artifacts: z.array(z.object({ meta: z.object({ spec: spec.nullish() }).nullish() })).max(maxArtifacts),
    }),
  }),
});

const definition = z.object({
  metadata: z.object({ labels: z.record(z.string(), z.string()).nullish(), uid: z.string().optional() }),
  spec: z.object({ volumeName: z.string().optional() }).optional().catch(undefined),
});

/** @throws RekindleError `backup-unreadable` if the content was deleted or K10's response cannot be parsed */
export async function readRestorePointContents(
  cluster: KubernetesPort,
  name: string,
  signal: AbortSignal,
): Promise<RestorePointContents> {
  const answer = await cluster.read(withDetails(kastenKinds.restorePointContent), { name }, signal);
  if (answer === null) throw new RekindleError('backup-unreadable', `RestorePointContent ${name} no longer exists`);
  const { data, error } = details.safeParse(answer);
  if (data === undefined) {
    const [issue] = error.issues;
    throw new RekindleError(
      'backup-unreadable',
      `the details of ${name} are invalid at ${issue?.path.join('.')}: ${issue?.message}`,
    );
  }
  const found = data.status.restorePointDetails.artifacts.flatMap(({ meta }) =>
    meta?.spec ? artifactOf(meta.spec) : [],
  );
  const byKey = new Map(found.map((one) => [`${one.resource} ${one.name}`, one]));
  const keys = [...byKey.keys()].sort();
  return {
    artifacts: keys.flatMap((key) => byKey.get(key) ?? []),
    digest: createHash('sha256')
      .update(JSON.stringify([data.metadata.uid, keys]))
      .digest('hex'),
  };
}

function artifactOf({ group, resource, name, config }: z.output<typeof spec>): Artifact {
  const saved = parseDefinition(config);
  const isClaim = saved !== null && !group && resource === claims;
  return {
    ...{ resource: group ? `${resource}.${group}` : resource, name, labels: saved && (saved.metadata.labels ?? {}) },
    ...(isClaim && { identity: { uid: saved.metadata.uid, volumeName: saved.spec?.volumeName } }),
  };
}

function parseDefinition(config: unknown): z.output<typeof definition> | null {
  try {
    return definition.parse(JSON.parse(String(config)));
  } catch {
    return null;
  }
}
