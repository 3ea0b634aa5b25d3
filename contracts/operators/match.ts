/** Applies the table of operators to objects. Pure. */
import { fieldsOf } from '../../lib/objects.ts';
import { builtInOperators, cloudNativePg, type OperatorPause, type OperatorRow } from './table.ts';

type Typed = Pick<OperatorRow, 'apiVersion' | 'kind'>;

export interface ManagedMetadata {
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly ownerReferences?: readonly (Typed & { readonly name: string })[] | undefined;
}

/** An operator, and the name of its custom resource. */
export interface OperatorMatch {
  readonly row: OperatorRow;
  readonly name: string;
}

function groupOf({ apiVersion = '' }: Typed): string {
  return apiVersion.split('/')[0] ?? '';
}

export function isSameKind(one: Typed, other: Typed): boolean {
  return one.kind === other.kind && groupOf(one) === groupOf(other);
}

export function isCloudNativePg(resource: Typed): boolean {
  return isSameKind(resource, cloudNativePg);
}

/** `clusters.postgresql.cnpg.io` */
export function getResourceName(row: Typed & Pick<OperatorRow, 'plural'>): string {
  return `${row.plural}.${groupOf(row)}`;
}

export function listOperators(configured: readonly OperatorRow[] = []): readonly OperatorRow[] {
  const completed = configured.map((row) => {
    const { writesArchive, keepStatus } = builtInOperators.find((one) => isSameKind(one, row)) ?? {};
    return { ...row, writesArchive: row.writesArchive || writesArchive, keepStatus: row.keepStatus ?? keepStatus };
  });
  return [...completed, ...builtInOperators.filter((row) => !configured.some((one) => isSameKind(one, row)))];
}

/** The operator that manages one of the objects. */
export function findOperator(rows: readonly OperatorRow[], objects: readonly ManagedMetadata[]): OperatorMatch | null {
  for (const row of rows) {
    const { nameLabel = '', matchLabels = {} } = row;
    for (const { labels = {}, ownerReferences = [] } of objects) {
      const isLabelled = Object.entries(matchLabels).every(([key, value]) => labels[key] === value);
      const name = ownerReferences.find((one) => isSameKind(one, row))?.name ?? (isLabelled && labels[nameLabel]);
      if (name) return { row, name };
    }
  }
  return null;
}

export function isAutomated({ procedure }: OperatorRow): boolean {
  return procedure === undefined;
}

export function describeProcedure(
  { row, name }: OperatorMatch,
  place: { readonly namespace: string; readonly pod: string; readonly pvc: string },
): string | undefined {
  const names = { ...place, name };
  const text = row.procedure?.replace(/\{(namespace|name|pod|pvc)\}/g, (_all, key: keyof typeof names) => names[key]);
  return text && `The procedure for ${row.name}, untested by Rekindle: ${text.replace(/\.$/, '')}.`;
}

export function readField(object: unknown, field: OperatorPause['field']): unknown {
  return field.reduce<unknown>((value, name) => fieldsOf(value)[name], object);
}

/** A JSON merge patch. Null removes the field. */
export function buildFieldPatch(field: OperatorPause['field'], value: unknown): Readonly<Record<string, unknown>> {
  return fieldsOf(field.reduceRight((inner, name) => ({ [name]: inner }), value));
}
