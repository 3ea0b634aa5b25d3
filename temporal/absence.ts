import { connect } from 'node:net';
import { listTemporalFields } from '../config/load.ts';
import type { Settings } from '../config/settings.ts';
import { connectClient } from './client.ts';
import { findDenialMessage } from './connection-options.ts';

/** Whether no Temporal service is configured, and none answers at the default address. */
export async function isTemporalAbsent(settings: Settings): Promise<boolean> {
  const { temporalAddress, temporalNamespace, inventoryPath } = settings.environment;
  // The embedded Temporal also uses the task queue, so that field alone does not imply a service.
  const inInventory = listTemporalFields(inventoryPath).some((field) => field !== 'taskQueue');
  if (temporalAddress !== null || temporalNamespace !== null || inInventory) return false;
  if (await refusesConnections(settings.inventory.temporal.address)) return true;
  try {
    await (await connectClient(settings, 5_000)).close();
    return false;
  } catch (error) {
    return findDenialMessage(error) === null;
  }
}

/** Temporal's client would retry until its timeout. */
function refusesConnections(address: string): Promise<boolean> {
  const { hostname, port } = new URL(`tcp://${address}`);
  const socket = connect({ host: hostname, port: Number(port), timeout: 5_000 });
  return new Promise<boolean>((resolve) => {
    socket.once('error', () => resolve(true));
    for (const event of ['connect', 'timeout']) socket.once(event, () => resolve(false));
  }).finally(() => socket.destroy());
}
