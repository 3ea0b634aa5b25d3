/** Reads the manifests of a destination, and decides which of them Rekindle wrote. */
import { getManifestFolder } from '../../config/copy-destinations.ts';
import { type Authenticity, checkAuthenticity } from '../../config/keys/signed-record.ts';
import { checkFormat } from '../../errors/formats.ts';
import { catchFailure, RekindleError } from '../../errors/rekindle-error.ts';
import { s3Uri } from '../aws/s3/keys.ts';
import { manifestSchema, type OffsiteManifest } from './contract.ts';
import { type Destination, getBackupFolder } from './destination.ts';
import {
  findFirstVersion,
  listVersionsByKey,
  type PinnedVersion,
  pinVersion,
  readVersionText,
  type VersionsByKey,
} from './versions.ts';

export interface StoredManifest {
  readonly manifest: OffsiteManifest;
  readonly version: PinnedVersion;
}

interface StoredDocument {
  readonly document: unknown;
  readonly authenticity: Authenticity;
}

export function getManifestKey({ settings }: Destination, backup: string): string {
  return `${getManifestFolder(settings.cluster)}${backup}.json`;
}

/** For one activity: each manifest is read at most once. */
export class Manifests {
  readonly #to: Destination;
  readonly #documents = new Map<string, Promise<StoredDocument | null>>();
  #versions: Promise<ReadonlyMap<string, PinnedVersion>> | undefined;
  #firstSignedAt: Promise<string | null> | undefined;

  constructor(to: Destination) {
    this.#to = to;
  }

  /** The backups that have a manifest, also a hidden one. */
  async listBackups(): Promise<string[]> {
    return [...(await this.#listVersions()).keys()];
  }

  /**
   * Null if the copy is unfinished or does not exist.
   * @throws RekindleError `velero-file-damaged`, `format-unsupported`, `artefact-forged`
   */
  async read(backup: string): Promise<StoredManifest | null> {
    const { location, settings } = this.#to;
    const version = (await this.#versions)?.get(backup) ?? (await this.#findVersion(backup));
    const stored = version && (await this.#readDocument(version));
    if (!version || !stored) return null;
    const uri = s3Uri(location.bucket, version.key);
    checkFormat('offsite-manifest', uri, stored.document);
    const doubt = await this.findDoubt(version, stored.authenticity);
    if (doubt !== null) {
      const advice = 'Find out who can write to the bucket, and choose another backup.';
      throw new RekindleError('artefact-forged', `${uri} is not trusted: ${doubt}`, { advice });
    }
    const { data } = manifestSchema.safeParse(stored.document);
    if (data?.backup === backup && data.cluster === settings.cluster) return { manifest: data, version };
    throw new RekindleError('velero-file-damaged', `${uri} is not a valid manifest of an off-site copy`);
  }

  /**
   * Why a record of this destination is not Rekindle's, or null. Earlier releases signed nothing, so an unsigned one counts if it is
   * older than every signed manifest.
   */
  async findDoubt({ storedAt }: PinnedVersion, authenticity: Authenticity): Promise<string | null> {
    if (authenticity === 'forged') return 'its HMAC does not match';
    if (authenticity === 'authentic' || !this.#to.keys) return null;
    this.#firstSignedAt ??= this.#findFirstSigned();
    const signedAt = await this.#firstSignedAt;
    return signedAt !== null && signedAt <= storedAt ? 'it has no valid HMAC, although earlier manifests do' : null;
  }

  async #findFirstSigned(): Promise<string | null> {
    const versions = [...(await this.#listVersions()).values()];
    for (const version of versions.sort((one, other) => one.storedAt.localeCompare(other.storedAt))) {
      const stored = await catchFailure(this.#readDocument(version));
      if (stored instanceof RekindleError) {
        if (stored.retryable) throw stored;
      } else if (stored?.authenticity === 'authentic') return version.storedAt;
    }
    return null;
  }

  #listVersions(): Promise<ReadonlyMap<string, PinnedVersion>> {
    const folder = getManifestFolder(this.#to.settings.cluster);
    this.#versions ??= this.#list(folder).then((all) => {
      const named = [...all].flatMap(([key, versions]) => {
        const [backup, first] = [/^([^/]+)\.json$/.exec(key.slice(folder.length))?.[1], findFirstVersion(versions)];
        return backup === undefined || first === null ? [] : [[backup, first] as const];
      });
      return new Map(named);
    });
    return this.#versions;
  }

  async #findVersion(backup: string): Promise<PinnedVersion | null> {
    const key = getManifestKey(this.#to, backup);
    return findFirstVersion((await this.#list(key)).get(key));
  }

  /** The default bucket does not exist before the first copy. */
  async #list(prefix: string): Promise<VersionsByKey> {
    const found = await catchFailure(listVersionsByKey(this.#to, prefix));
    if (!(found instanceof RekindleError)) return found;
    if (this.#to.settings.bucket === null && found.code === 'bucket-missing') return new Map();
    throw found;
  }

  #readDocument(version: PinnedVersion): Promise<StoredDocument | null> {
    const read = this.#documents.get(version.key) ?? readSignedDocument(this.#to, version);
    this.#documents.set(version.key, read);
    return read;
  }
}

/** `document` is null unless it is a JSON object. */
export async function readSignedDocument(to: Destination, version: PinnedVersion): Promise<StoredDocument | null> {
  const text = await readVersionText(to, version);
  if (text === null) return null;
  try {
    const document: object = JSON.parse(text);
    return { document, authenticity: checkAuthenticity(to.keys ?? null, version.key, document) };
  } catch {
    return { document: null, authenticity: 'unsigned' };
  }
}

/** The version of each file that belongs to the copy, by name. A file whose version was deleted is absent. Pure. */
export function pinFiles(
  { location }: Destination,
  { manifest, version: { storedAt } }: StoredManifest,
  stored: VersionsByKey,
): Map<string, PinnedVersion> {
  const pinned = new Map<string, PinnedVersion>();
  for (const { name, bytes, versionId, sha256 } of manifest.files) {
    const versions = stored.get(`${getBackupFolder(location, manifest.backup)}${name}`) ?? [];
    // Without a pin, it is the first version of that size from before the manifest.
    const own = versions.findLast(
      (one) =>
        one.bytes === bytes &&
        (versionId === undefined ? one.versionId === 'null' || one.storedAt <= storedAt : one.versionId === versionId),
    );
    if (own !== undefined) pinned.set(name, { ...pinVersion(own, versions, storedAt), sha256 });
  }
  return pinned;
}
