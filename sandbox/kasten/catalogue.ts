/** What the stand-in of Kasten K10 serves and keeps. Its kinds are spelt out here, apart from the product's, so that a slip there shows. */
import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import type { KubernetesObject } from '@kubernetes/client-node';
import { KubernetesError } from '../controllers/kubernetes/kubernetes-error.ts';
import { type ObjectName, type Resource, resource } from '../controllers/kubernetes/resource.ts';
import { writeIfChanged } from '../write-if-changed.ts';

export const kastenNamespace = 'kasten-io';
export const [apps, actions] = ['apps.kio.kasten.io/v1alpha1', 'actions.kio.kasten.io/v1alpha1'];

/** By K10's own server. */
export const served = {
  points: resource(apps, 'RestorePoint', 'restorepoints'),
  contents: resource(apps, 'RestorePointContent', 'restorepointcontents', false),
  backups: resource(actions, 'BackupAction', 'backupactions'),
  restores: resource(actions, 'RestoreAction', 'restoreactions'),
  runs: resource(actions, 'RunAction', 'runactions'),
  exports: resource(actions, 'ExportAction', 'exportactions'),
  imports: resource(actions, 'ImportAction', 'importactions'),
  cancels: resource(actions, 'CancelAction', 'cancelactions'),
} as const;

/** Custom resources. */
export const configured = {
  profiles: resource('config.kio.kasten.io/v1alpha1', 'Profile', 'profiles'),
  policies: resource('config.kio.kasten.io/v1alpha1', 'Policy', 'policies'),
} as const;

/** On a BackupAction: how restores of it go wrong. `hangs` until it is cancelled; `forgets` the Services, and says Complete. */
export const mishapAnnotation = 'sandbox.rekindle.io/restore';
export type Mishap = 'fails-once' | 'hangs' | 'forgets';

export type Filter = Partial<Record<'group' | 'version' | 'resource' | 'name', string>>;

export interface KastenObject extends KubernetesObject {
  readonly spec?: {
    readonly subject?: ObjectName;
    readonly profile?: ObjectName;
    readonly targetNamespace?: string;
    readonly restorePointContentRef?: ObjectName;
    readonly filters?: Partial<Record<'includeResources' | 'excludeResources', readonly Filter[]>>;
    readonly transforms?: readonly { readonly subject: Filter; readonly json: readonly object[] }[];
  };
  status?: Record<string, unknown>;
}

export interface Artifact {
  readonly meta: { readonly spec: Required<Filter> & { readonly config: string } };
  /** Of a claim: the EBS snapshot with its data. */
  readonly snapshot?: string;
}

export interface Entry {
  readonly object: KastenObject;
  /** What the subresource `details` adds to the status. */
  details?: { restorePointDetails?: { artifacts: readonly Artifact[] }; actionDetails?: object };
  mishap?: string | undefined;
  cancelled?: boolean;
}

export class Catalogue {
  readonly #file: string;
  #entries: Entry[];

  constructor(file: string) {
    this.#file = file;
    this.#entries = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : [];
  }

  list({ kind }: Resource, namespace?: string): Entry[] {
    return this.#entries.filter(
      ({ object }) => object.kind === kind && (namespace === undefined || object.metadata?.namespace === namespace),
    );
  }

  get(of: Resource, ref: ObjectName | undefined): Entry {
    const found = this.list(of, ref?.namespace).find(({ object }) => object.metadata?.name === ref?.name);
    if (found === undefined) throw new KubernetesError(404, 'NotFound', `${of.plural} "${ref?.name}" not found`);
    return found;
  }

  add(of: Resource, given: KastenObject, rest: Omit<Entry, 'object'> = {}): Entry {
    const uid = randomUUID();
    const name = given.metadata?.name || `${given.metadata?.generateName}${uid.slice(0, 5)}`;
    if (this.list(of, given.metadata?.namespace).some(({ object }) => object.metadata?.name === name)) {
      throw new KubernetesError(409, 'AlreadyExists', `${of.plural} "${name}" already exists`);
    }
    const metadata = { ...given.metadata, name, uid, creationTimestamp: new Date() };
    const entry = { ...rest, object: { ...given, apiVersion: of.apiVersion, kind: of.kind, metadata } };
    this.#entries.push(entry);
    this.save();
    return entry;
  }

  remove(entry: Entry): void {
    this.#entries = this.#entries.filter((one) => one !== entry);
    this.save();
  }

  save(): void {
    writeIfChanged(this.#file, JSON.stringify(this.#entries));
  }
}
