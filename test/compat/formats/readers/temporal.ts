import { defaultPayloadConverter, type Payload } from '@temporalio/common';
import proto from '@temporalio/proto';
import { expect } from 'vitest';
import { isSignedDeferral } from '../../../../client/recoveries/actor-signer.ts';
import { canonical } from '../../../../client/schedules/stored-schedule.ts';
import type { Approval } from '../../../../contracts/recovery/messages.ts';
import { parseDeferredStart } from '../../../../server/alerts/deferred-starts.ts';
import { EncryptionCodec } from '../../../../temporal/codec/encryption-codec.ts';
import { Journal, newJournal } from '../../../../workflows/engine/journal.ts';
import { ActorAuthenticator } from '../../../../workflows/engine/steering/authenticate-actor.ts';
import { runSettings } from '../../../worlds/run-settings.ts';
import { type Fixture, loadKeys, type ReleaseName } from '../fixtures.ts';
import { holder, signedAct } from '../subjects.ts';
import { type FormatReader, newerPrefix } from './reader.ts';

const { Payload: PayloadMessage } = proto.temporal.api.common.v1;
const { DescribeScheduleResponse } = proto.temporal.api.workflowservice.v1;
const base64 = (bytes: Uint8Array) => Buffer.from(bytes).toString('base64');
const payloadOf = ({ body }: Fixture) => PayloadMessage.decode(Buffer.from(body, 'base64'));

export async function decodePayload(payload: Payload, release: ReleaseName, workflowId?: string): Promise<unknown> {
  const context =
    workflowId === undefined ? undefined : ({ type: 'workflow', namespace: 'default', workflowId } as const);
  const [plain = {}] = await new EncryptionCodec(loadKeys(release), 'worker').decode([payload], context);
  return defaultPayloadConverter.fromPayload(plain);
}

export const temporalReaders = {
  'temporal-payload': {
    open: ([input], release) => decodePayload(payloadOf(input), release, input.key),
    expected: () => ({ cluster: 'prod', namespace: 'production', pvc: 'data-db-0', requestedBy: expect.any(String) }),
    newer(fixture, version) {
      const metadata = { ...payloadOf(fixture).metadata, 'encryption-version': Buffer.from(String(version)) };
      return { ...fixture, body: base64(PayloadMessage.encode({ metadata, data: Buffer.from('new') }).finish()) };
    },
    location: 'Temporal payload of ',
  },
  'deferred-start': {
    open([{ key, body, content: publicKey }]) {
      const read = parseDeferredStart({ workflowId: key, runId: 'r', startTime: new Date(), memo: JSON.parse(body) });
      if (read.problem !== null) throw new Error(read.problem);
      expect(isSignedDeferral([String(publicKey)], canonical([key, read.record]), read.signature)).toBe(true);
      return read.record;
    },
    expected: ([{ body }]) => JSON.parse(body).record,
    newer: (fixture, version) => ({ ...fixture, body: JSON.stringify({ record: { version } }) }),
  },
  'actor-proof': {
    open([{ key, body }]) {
      const journal = new Journal(
        newJournal(0),
        () => 0,
        () => {},
      );
      const acting = new ActorAuthenticator(holder, journal, () => ({
        ...runSettings,
        actorKeys: [key],
        requireProof: true,
      }));
      const approval: Approval = {
        actor: signedAct.actor,
        decision: 'approve',
        planHash: signedAct.planHash ?? '',
        proof: body,
      };
      acting.demandProof(approval);
      acting.by('approve', approval, () => journal.note('Approved', approval.actor));
      return journal.state.timeline.at(-1)?.actorProof;
    },
    expected: () => 'server',
    newer: newerPrefix,
    location: 'the approval',
  },
} satisfies Record<string, FormatReader>;

export const decodeLeaseState = (fixture: Fixture, release: ReleaseName) =>
  decodePayload(payloadOf(fixture), release, fixture.key);

export async function decodeScheduleMemo({ body }: Fixture, release: ReleaseName): Promise<Record<string, unknown>> {
  const fields = Object.entries(DescribeScheduleResponse.decode(Buffer.from(body, 'base64')).memo?.fields ?? {});
  return Object.fromEntries(
    await Promise.all(fields.map(async ([name, value]) => [name, await decodePayload(value, release)])),
  );
}
