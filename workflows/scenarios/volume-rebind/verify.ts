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

/** Checks that the volume is restored, the PVC bound, the pods Ready and the data consistent. */
export function checks(work: RebindWork, memory: RebindMemory, context: ScenarioContext): readonly Check[] {
  const readUse = oneLook(work, context);
  const list: Check[] = [restored(work, memory, readUse), bound(work, memory, readUse), ready(work, readUse)];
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

/** Reads the PVC and its pods once for all checks. */
function oneLook(work: RebindWork, { recoveryId }: ScenarioContext): Look {
  let readUse: ReturnType<typeof readClaimUse> | undefined;
  return () => {
    readUse ??= readClaimUse(readyInput(work, recoveryId));
    return readUse;
  };
}

/** Checks that the bound volume comes from the chosen source. */
function restored({ source, region, attributes }: RebindWork, memory: RebindMemory, readUse: Look): Check {
  const volumeId = memory.volumeId ?? '';
  const about = { claim: 'restored', target: `volume ${volumeId}` } as const;
  return {
    ...about,
    run: async () => {
      if (source.kind === 'tool-copy')
        return { ...about, ...restoredByTool(source.label, memory, (await readUse()).binding), source: objects };
      if (source.kind !== 'csi-snapshot') {
        const found = restoredByEc2(source, await readVolume({ region, volumeId }), memory.fetchedId, attributes);
        return { ...about, ...found, source: 'EC2 DescribeVolumes' };
      }
      return { ...about, ...restoredByDriver(source, memory, (await readUse()).binding), source: objects };
    },
  };
}

function bound(work: RebindWork, memory: RebindMemory, readUse: Look): Check {
  const about = { claim: 'bound', target: claimTarget(work), source: objects } as const;
  const recreated = work.newClaim !== null;
  return {
    ...about,
    run: async () => ({ ...about, ...boundTo((await readUse()).binding, memory.volumeId, recreated) }),
  };
}

function ready(work: RebindWork, readUse: Look): Check {
  const about = { claim: 'ready', target: claimTarget(work), source: 'GET pods' } as const;
  return {
    ...about,
    run: async () => ({ ...about, ...readyWith((await readUse()).readiness, work.workloads.length) }),
  };
}

/** Runs the inventory's data checks and the checks of the detected database. */
function consistent(work: RebindWork, { recoveryId }: ScenarioContext): Check {
  const { cluster, region, bucket, namespace, claim, dataFrom } = work;
  const about = { claim: 'consistent', target: `data on ${claimTarget(work)}`, source: 'exec in its pods' } as const;
  const data = { cluster, recoveryId, dataFrom, claims: [`${namespace}/${claim}`], baselines: { region, bucket } };
  return {
    ...about,
    run: async () => ({ ...about, ...(await checkRecovered({ ...data, limitSeconds: limits.database })) }),
  };
}
