/** The run of a policy, by child actions. An export is a file that the stand-in of another cluster finds by the `receiveString`; the data stays in its EBS snapshots. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { KubernetesObject } from '@kubernetes/client-node';
import type { ObjectName, Resource } from '../controllers/kubernetes/resource.ts';
import { type Acting, runAction } from './actions.ts';
import { configured, type Entry, type KastenObject, served } from './catalogue.ts';

interface Transfer {
  readonly profile: ObjectName;
  readonly receiveString: string;
}

export interface Policy extends KubernetesObject {
  readonly spec: {
    readonly frequency: string;
    readonly selector?: { readonly matchLabels: Readonly<Record<string, string>> };
    readonly actions: readonly {
      readonly action: string;
      readonly exportParameters?: Transfer;
      readonly importParameters?: Transfer;
    }[];
  };
  readonly status: { readonly validation: string };
}

const label = (name: string) => `k10.kasten.io/${name}`;

export async function runPolicy(acting: Acting, { object: run }: Entry): Promise<void> {
  const { access, catalogue } = acting;
  const { name = '', namespace: home = '' } = run.metadata ?? {};
  const subject = run.spec?.subject ?? { name: '' };
  const { spec } = await access.api.get<Policy>(configured.policies, subject);
  const namespace = spec.selector?.matchLabels[label('appNamespace')] ?? home;
  const labels = {
    [label('appNamespace')]: namespace,
    [label('policyName')]: subject.name,
    [label('policyNamespace')]: home,
    [label('runActionName')]: name,
  };
  const child = async (of: Resource, act?: () => Promise<void>) => {
    const entry = catalogue.add(of, { metadata: { namespace, name, labels } });
    await runAction(acting, entry, act);
    if (entry.object.status?.state !== 'Complete') throw new Error(`${of.kind} ${namespace}/${name} failed`);
  };
  for (const { action, exportParameters, importParameters } of spec.actions) {
    if (action === 'backup') await child(served.backups);
    if (exportParameters)
      await child(served.exports, () => exportContent(acting, `${namespace}-${name}`, exportParameters));
    if (importParameters) await child(served.imports, () => importContents(acting, importParameters));
  }
}

async function folderOf({ access }: Acting, { profile, receiveString }: Transfer): Promise<string> {
  await access.api.get(configured.profiles, profile);
  return access.context.path('kasten', 'exports', encodeURIComponent(receiveString));
}

function relabelled({ metadata, ...object }: KastenObject, name: string, labels: Record<string, string>): KastenObject {
  return { ...object, metadata: { name, labels: { ...metadata?.labels, ...labels } } };
}

async function exportContent(acting: Acting, name: string, transfer: Transfer): Promise<void> {
  const folder = await folderOf(acting, transfer);
  const { object, ...rest } = acting.catalogue.get(served.contents, { name });
  const labels = { [label('exportProfile')]: transfer.profile.name, [label('exportType')]: 'portableAppData' };
  const entry = acting.catalogue.add(served.contents, relabelled(object, `${name}-export`, labels), rest);
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, name), JSON.stringify(entry));
}

async function importContents(acting: Acting, transfer: Transfer): Promise<void> {
  const folder = await folderOf(acting, transfer);
  const known = acting.catalogue.list(served.contents).map(({ object }) => object.metadata?.name);
  for (const name of readdirSync(folder).filter((one) => !known.includes(one))) {
    const { object, ...rest }: Entry = JSON.parse(readFileSync(join(folder, name), 'utf8'));
    acting.catalogue.add(
      served.contents,
      relabelled(object, name, { [label('importProfile')]: transfer.profile.name }),
      rest,
    );
  }
}
