import type { Check, ScenarioContext } from '../../engine/scenario.ts';
import { checkRecovered } from '../../shared/database-checks/check-recovered.ts';
import { listRevertChecks } from '../../shared/volumes/paused-workloads.ts';
import { limits, readClaimUse, readVolume } from '../../shared/volumes/proxies.ts';
import {
  boundTo,
  readyWith,
  restoredByDriver,
  restoredByEc2,
  restoredByTool,
  restoredSibling,
} from './judge-evidence.ts';
import type { RebindMemory, RebindWork } from './model.ts';
import { claimTarget } from './model.ts';
import { readyInput } from './steps-workload.ts';

const objects = 'GET persistentvolumeclaims, persistentvolumes';

/** Four claims, each with evidence of its own: restored, bound, ready, consistent. Only a positive answer proves one. */
export function checks(work: RebindWork, memory: RebindMemory, context: ScenarioContext): readonly Check[] {
  const look = oneLook(work, context);
  const list: Check[] = [restored(work, memory, look), bound(work, memory, look), ready(work, look)];
  const { checkedNamespaces = [] } = context.settings;
  if (work.database !== null || checkedNamespaces.includes(work.namespace)) list.push(consistent(work, context));
  return [...list, ...checkSiblings(work, context), ...listRevertChecks(memory)];
}

/** The other lost PVCs of the pod were restored too, from the snapshots that match this one. */
function checkSiblings(work: RebindWork, { recoveryId }: ScenarioContext): Check[] {
  const { cluster, namespace, lostSiblings = [] } = work;
  return lostSiblings.map((sibling) => {
    const about = { claim: 'restored', target: `claim ${namespace}/${sibling.claim}`, source: objects } as const;
    const run = async () => {
      const { binding } = await readClaimUse({ cluster, namespace, claim: sibling.claim, recoveryId, workloads: [] });
      return { ...about, ...restoredSibling(work, sibling, binding) };
    };
    return { ...about, run };
  });
}

type Look = () => ReturnType<typeof readClaimUse>;

/** The claim and its pods as they are at the verification: one look for all claims that speak of them. */
function oneLook(work: RebindWork, { recoveryId }: ScenarioContext): Look {
  let look: ReturnType<typeof readClaimUse> | undefined;
  return () => {
    look ??= readClaimUse(readyInput(work, recoveryId));
    return look;
  };
}

/** The volume that the claim is bound to is the one that was made from the snapshot. */
function restored({ source, region, attributes }: RebindWork, memory: RebindMemory, look: Look): Check {
  const volumeId = memory.volumeId ?? '';
  const about = { claim: 'restored', target: `volume ${volumeId}` } as const;
  return {
    ...about,
    run: async () => {
      if (source.kind === 'tool-copy')
        return { ...about, ...restoredByTool(source.label, memory, (await look()).binding), source: objects };
      if (source.kind !== 'csi-snapshot') {
        const found = restoredByEc2(source, await readVolume({ region, volumeId }), memory.fetchedId, attributes);
        return { ...about, ...found, source: 'EC2 DescribeVolumes' };
      }
      return { ...about, ...restoredByDriver(source, memory, (await look()).binding), source: objects };
    },
  };
}

function bound(work: RebindWork, memory: RebindMemory, look: Look): Check {
  const about = { claim: 'bound', target: claimTarget(work), source: objects } as const;
  const recreated = work.newClaim !== null;
  return { ...about, run: async () => ({ ...about, ...boundTo((await look()).binding, memory.volumeId, recreated) }) };
}

function ready(work: RebindWork, look: Look): Check {
  const about = { claim: 'ready', target: claimTarget(work), source: 'GET pods' } as const;
  return { ...about, run: async () => ({ ...about, ...readyWith((await look()).readiness, work.workloads.length) }) };
}

/** The data on the claim, by the checks of the inventory and of the database that its pods run. */
function consistent(work: RebindWork, { recoveryId }: ScenarioContext): Check {
  const { cluster, region, bucket, namespace, claim, dataFrom } = work;
  const about = { claim: 'consistent', target: `data on ${claimTarget(work)}`, source: 'exec in its pods' } as const;
  const data = { cluster, recoveryId, dataFrom, claims: [`${namespace}/${claim}`], baselines: { region, bucket } };
  return {
    ...about,
    run: async () => ({ ...about, ...(await checkRecovered({ ...data, limitSeconds: limits.database })) }),
  };
}
