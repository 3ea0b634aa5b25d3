import { isObject } from '../../../lib/objects.ts';
import { groupOf } from '../../kubernetes/api/discovery.ts';
import { isTooDeep } from '../../kubernetes/api/nesting.ts';
import type { KubernetesObject } from '../../kubernetes/api/port.ts';
import { keyOf, type SavedFiles, type SavedObject } from '../core/saved-objects.ts';
import type { ArchiveMember } from './port.ts';
import type { Spool, SpoolPlace } from './spool.ts';

/** Caches the last object read, because planning accesses the same one repeatedly. */
class SpooledObjects {
  readonly #spool: Spool;
  #last: { readonly place: SpoolPlace; readonly object: KubernetesObject } | null = null;

  constructor(spool: Spool) {
    this.#spool = spool;
  }

  read(place: SpoolPlace): KubernetesObject {
    if (this.#last?.place === place) return this.#last.object;
    const object = JSON.parse(this.#spool.read(place).toString('utf8')) as KubernetesObject;
    this.#last = { place, object };
    return object;
  }
}

/** A backup object whose content stays on disk until it is accessed. */
class SpooledObject implements SavedObject {
  declare readonly object: KubernetesObject;
  declare otherVersions?: readonly SavedObject[];
  readonly resource: string;
  readonly namespace: string | null;
  readonly name: string;
  readonly #objects: SpooledObjects;
  readonly place: SpoolPlace;

  constructor(
    { resource, namespace, name }: Pick<SavedObject, 'resource' | 'namespace' | 'name'>,
    objects: SpooledObjects,
    place: SpoolPlace,
  ) {
    this.resource = resource;
    this.namespace = namespace;
    this.name = name;
    this.#objects = objects;
    this.place = place;
    // An own property, so that object spread copies it.
    Object.defineProperty(this, 'object', onDemand);
  }

  static read(one: SpooledObject): KubernetesObject {
    return one.#objects.read(one.place);
  }
}

const onDemand: PropertyDescriptor = {
  enumerable: true,
  get(this: SpooledObject) {
    return SpooledObject.read(this);
  },
};

/** etcd's default limit is 1.5 MiB per object, and JSON escapes some bytes as six. */
const maxObjectBytes = 16 * 1024 * 1024;
/** Fits three names of up to 253 characters and the directories between them. */
const maxPathLength = 1_024;

/**
 * Validates the entries of a backup tarball and spools its objects. It throws only for content that Velero never
 * writes, which makes the backup unusable.
 */
export class MemberReader {
  readonly #spool: Spool;
  readonly #spooled: SpooledObjects;
  readonly #most: number;
  readonly #objects = new Map<string, SpooledObject>();
  readonly #otherVersions: SpooledObject[] = [];
  readonly #kinds = new Map<string, string>();
  readonly #texts = new Map<string, string>();
  readonly #damaged: string[] = [];
  #format: string | null = null;

  constructor(spool: Spool, most: number) {
    this.#spool = spool;
    this.#spooled = new SpooledObjects(spool);
    this.#most = most;
  }

  open({ path, type, bytes }: ArchiveMember): ((content: Buffer) => void) | null {
    if (type === 'directory') return null;
    const read = readPath(path);
    if (type !== 'file' || read.kind === 'hostile')
      throw new Error(`it contains the ${type} ${JSON.stringify(path.slice(0, 200))}, which Velero never writes`);
    if (read.kind === 'passed-over') return null;
    if (path.length > maxPathLength)
      throw new Error(`it contains a path of ${path.length} characters, which is too long for a Kubernetes object`);
    if (bytes > maxObjectBytes)
      throw new Error(`${path} has ${bytes} bytes, which is too large for a Kubernetes object`);
    if (read.kind === 'format') return (content) => this.#takeFormat(content.toString('utf8'));
    if (read.kind === 'version') return (content) => this.#takeVersion(read, content);
    return (content) => this.#take(path, read, content);
  }

  end(): SavedFiles {
    if (this.#format === null) throw new Error('it has no format version');
    this.#spool.flush();
    for (const version of this.#otherVersions) {
      const preferred = this.#objects.get(keyOf(version));
      if (preferred !== undefined) preferred.otherVersions = [...(preferred.otherVersions ?? []), version];
    }
    return { objects: [...this.#objects.values()], damaged: this.#damaged };
  }

  #takeFormat(version: string): void {
    if (!isKnownFormat(version))
      throw new Error(
        `its format version ${JSON.stringify(version.trim().slice(0, 20))} is not supported by this release of Rekindle`,
      );
    this.#format = version;
  }

  #take(path: string, { resource, namespace, name }: Omit<SavedObject, 'object'>, content: Buffer): void {
    const object = parseObject(content);
    if (object === null) {
      this.#demandRoom();
      this.#damaged.push(path);
      return;
    }
    const { apiVersion, kind, metadata } = object;
    const as = this.#kinds.get(resource) ?? kind;
    const inPlace = metadata.name === name && (metadata.namespace ?? null) === namespace;
    if (!inPlace || kind !== as || groupOf(apiVersion) !== groupOfResource(resource)) {
      const what = `${kind} ${metadata.namespace ?? ''}/${metadata.name} of ${apiVersion}`;
      throw new Error(`${path} contains a different object: ${what.slice(0, 300)}`);
    }
    this.#kinds.set(resource, kind);
    const key = keyOf({ resource, namespace, name });
    const before = this.#objects.get(key);
    if (before !== undefined) {
      this.#spool.flush();
      if (this.#spool.read(before.place).equals(content)) return;
      throw new Error(`it contains ${path} twice, with different content`);
    }
    this.#demandRoom();
    const place = this.#spool.append(content);
    // Uses the object's own name: a substring of the path would keep the whole path in memory.
    const about = { resource: this.#shared(resource), namespace: this.#shared(namespace), name: metadata.name };
    this.#objects.set(key, new SpooledObject(about, this.#spooled, place));
  }

  /** Another version is only a fallback, so a file that is damaged or beyond the limit is ignored. */
  #takeVersion({ resource, namespace, name }: Omit<SavedObject, 'object'>, content: Buffer): void {
    const object = this.#otherVersions.length < this.#most ? parseObject(content) : null;
    if (object === null || groupOf(object.apiVersion) !== groupOfResource(resource)) return;
    const { metadata } = object;
    if (metadata.name !== name || (metadata.namespace ?? null) !== namespace) return;
    const about = { resource: this.#shared(resource), namespace: this.#shared(namespace), name: metadata.name };
    this.#otherVersions.push(new SpooledObject(about, this.#spooled, this.#spool.append(content)));
  }

  #demandRoom(): void {
    if (this.#objects.size + this.#damaged.length >= this.#most)
      throw new Error(`it contains more than ${this.#most} objects`);
  }

  /** Interns kind and namespace strings. */
  #shared<Text extends string | null>(text: Text): Text {
    if (text === null) return text;
    const known = this.#texts.get(text);
    if (known !== undefined) return known as Text;
    this.#texts.set(text, text);
    return text;
  }
}

type TypedObject = KubernetesObject & { readonly apiVersion: string; readonly kind: string };

/** Null if the content is not a Kubernetes object. */
function parseObject(content: Buffer): TypedObject | null {
  if (isTooDeep(content)) return null;
  try {
    const parsed = JSON.parse(content.toString('utf8')) as Partial<KubernetesObject> | null;
    const { apiVersion, kind, metadata } = parsed ?? {};
    const typed = typeof apiVersion === 'string' && typeof kind === 'string';
    return typed && isObject(metadata) && isMetadata(metadata) ? (parsed as TypedObject) : null;
  } catch {
    return null;
  }
}

/** Checks the metadata fields that the API server validates and that the restore reads for every kind. */
function isMetadata({ labels, annotations, ownerReferences }: Readonly<Record<string, unknown>>): boolean {
  const isTexts = (value: unknown) =>
    value === undefined || (isObject(value) && Object.values(value).every((text) => typeof text === 'string'));
  const isOwner = (owner: unknown) =>
    isObject(owner) && typeof owner.kind === 'string' && typeof owner.name === 'string';
  const owned = ownerReferences === undefined || (Array.isArray(ownerReferences) && ownerReferences.every(isOwner));
  return isTexts(labels) && isTexts(annotations) && owned;
}

/** `apps` for `deployments.apps`, and the empty string for the core group. */
function groupOfResource(resource: string): string {
  const dot = resource.indexOf('.');
  return dot < 0 ? '' : resource.slice(dot + 1);
}

/** The meaning of a path in a backup tarball. */
export type MemberPath =
  | { readonly kind: 'object'; readonly resource: string; readonly namespace: string | null; readonly name: string }
  /** The object in another API version, which Velero saves with `EnableAPIGroupVersions`. */
  | { readonly kind: 'version'; readonly resource: string; readonly namespace: string | null; readonly name: string }
  /** The version of the format. */
  | { readonly kind: 'format' }
  /** A duplicate in the preferred version, or a file of a later format. */
  | { readonly kind: 'passed-over' }
  /** A path that could escape the extraction directory. Velero never writes one. */
  | { readonly kind: 'hostile' };

/**
 * `resources/deployments.apps/namespaces/production/web.json`. Versioned copies have an extra directory, such as
 * `v1beta1/`.
 */
const object = /^resources\/([^/]+)\/(v\d[a-z\d]*\/)?(?:namespaces\/([^/]+)|cluster)\/([^/]+)\.json$/;

export function readPath(path: string): MemberPath {
  const plain = path.startsWith('./') ? path.slice(2) : path;
  // RBAC objects may have a backslash in their names, and Velero writes names unchanged.
  if (plain.split('/').some((part) => part === '..' || part === '.' || part === '') || plain.includes('\0'))
    return { kind: 'hostile' };
  if (plain === 'metadata/version') return { kind: 'format' };
  const [, resource, version, namespace = null, name] = object.exec(plain) ?? [];
  if (resource === undefined || name === undefined) return { kind: 'passed-over' };
  return { kind: version === undefined ? 'object' : 'version', resource, namespace, name };
}

const newest = { major: 1, minor: 1 };

/** Whether a backup format version, such as `1.1.0`, is supported. */
export function isKnownFormat(version: string): boolean {
  const [, major, minor] = /^(\d+)\.(\d+)\.\d+$/.exec(version.trim()) ?? [];
  return Number(major) === newest.major && Number(minor) <= newest.minor;
}
