/** The Recycle Bin's retention rules: the `rbin` API with the paths, shapes and errors of AWS's model. */
import { randomBytes } from 'node:crypto';
import { z } from 'zod';
import type { World } from '../front/world.ts';
import { AwsFailure } from '../wire/failure.ts';
import { page } from '../wire/pages.ts';

const maxDays = { EBS_VOLUME: 7, EBS_SNAPSHOT: 365, EC2_IMAGE: 365 } as const;
const dayMs = 86_400_000;

const resourceTags = z.array(
  z.object({ ResourceTagKey: z.string().min(1).max(128), ResourceTagValue: z.string().max(256).optional() }),
);
const selection = z.object({
  ResourceType: z.enum(['EBS_VOLUME', 'EBS_SNAPSHOT', 'EC2_IMAGE']),
  ResourceTags: resourceTags.max(50).optional(),
  ExcludeResourceTags: resourceTags.max(5).optional(),
});
const createRequest = selection.extend({
  RetentionPeriod: z.object({ RetentionPeriodValue: z.int().min(1), RetentionPeriodUnit: z.literal('DAYS') }),
  Description: z.string().max(255).optional(),
  Tags: z.array(z.object({ Key: z.string(), Value: z.string() })).optional(),
  LockConfiguration: z
    .object({ UnlockDelay: z.object({ UnlockDelayValue: z.int().min(7).max(30), UnlockDelayUnit: z.literal('DAYS') }) })
    .optional(),
});
const listRequest = selection.extend({
  MaxResults: z.int().min(1).max(1_000).optional(),
  NextToken: z.string().optional(),
  LockState: z.enum(['locked', 'pending_unlock', 'unlocked']).optional(),
});

type ResourceTags = z.infer<typeof resourceTags>;

export interface Rule extends z.infer<typeof createRequest> {
  readonly Identifier: string;
  readonly RuleArn: string;
  readonly Status: 'available';
  readonly LockState?: 'locked';
}

/** A deleted resource. Its data stays where it was. Times are milliseconds since 1970. */
export interface Binned<Resource> {
  readonly resource: Resource;
  readonly enterTime: number;
  readonly exitTime: number;
}

export interface RbinCall {
  readonly action: string;
  readonly region: string;
  readonly identifier: string;
  readonly body: string;
}

const routes: Readonly<Record<string, string>> = {
  'POST /rules': 'CreateRule',
  'POST /list-rules': 'ListRules',
  'GET /rules/*': 'GetRule',
  'DELETE /rules/*': 'DeleteRule',
};

export function readRbinCall(method: string, url: URL, region: string, body: string): RbinCall {
  const [, collection, identifier = ''] = url.pathname.split('/');
  const route = `${method} /${collection}${identifier === '' ? '' : '/*'}`;
  return { action: routes[route] ?? route, region, identifier, body };
}

export function getRuleArn(accountId: string, { region, identifier }: Pick<RbinCall, 'region' | 'identifier'>): string {
  return `arn:aws:rbin:${region}:${accountId}:rule/${identifier || '*'}`;
}

/** Throws AwsFailure. */
export function answerRbin(world: World, call: RbinCall): { readonly status: number; readonly body?: object } {
  if (call.action === 'CreateRule') return { status: 201, body: createRule(world, call) };
  if (call.action === 'ListRules') return { status: 200, body: listRules(world, call) };
  if (call.action !== 'GetRule' && call.action !== 'DeleteRule')
    throw new AwsFailure('UnknownOperationException', `The sandbox does not implement ${call.action} of rbin.`, 404);
  const found = listRulesIn(world, call.region).find(({ Identifier }) => Identifier === call.identifier);
  if (found === undefined) throw new AwsFailure('ResourceNotFoundException', 'The rule was not found.', 404);
  const { Tags: _tags, ...rule } = found;
  if (call.action === 'GetRule') return { status: 200, body: rule };
  if (rule.LockState === 'locked') throw new AwsFailure('ConflictException', 'A locked rule cannot be deleted.', 409);
  world.retentionRules.delete(rule.Identifier);
  return { status: 204 };
}

function createRule(world: World, { body, region }: RbinCall): Rule {
  const request = parse(createRequest, body);
  const { ResourceType, RetentionPeriod, ResourceTags = [], ExcludeResourceTags = [], LockConfiguration } = request;
  if (RetentionPeriod.RetentionPeriodValue > maxDays[ResourceType])
    throw invalid(`The retention period of ${ResourceType} must be between 1 and ${maxDays[ResourceType]} days.`);
  if (ResourceTags.length > 0 && ExcludeResourceTags.length > 0)
    throw invalid("You can't specify exclusion tags for tag-level retention rules.");
  if (LockConfiguration !== undefined && ResourceTags.length + ExcludeResourceTags.length > 0)
    throw invalid('Only Region-level rules without exclusion tags can be locked.');
  const identifier = randomBytes(6).toString('hex').slice(0, 11);
  return world.retentionRules.put(identifier, {
    ...request,
    ResourceTags,
    Identifier: identifier,
    RuleArn: getRuleArn(world.accountId, { region, identifier }),
    Status: 'available',
    ...(LockConfiguration !== undefined && { LockState: 'locked' }),
  });
}

function listRules(world: World, { body, region }: RbinCall): object {
  const request = parse(listRequest, body);
  const includes = (own: ResourceTags = [], wanted: ResourceTags = []) =>
    wanted.every((tag) => own.some((one) => JSON.stringify(one) === JSON.stringify(tag)));
  const rules = listRulesIn(world, region).filter(
    (rule) =>
      rule.ResourceType === request.ResourceType &&
      (request.LockState === undefined || request.LockState === rule.LockState) &&
      includes(rule.ResourceTags, request.ResourceTags) &&
      includes(rule.ExcludeResourceTags, request.ExcludeResourceTags),
  );
  const { entries, nextToken } = page(rules, ({ Identifier }) => ({ order: 0, key: Identifier }), {
    maxResults: request.MaxResults,
    nextToken: request.NextToken,
    invalidTokenCode: 'ValidationException',
  });
  const Rules = entries.map(({ Identifier, Description, RetentionPeriod, LockState, RuleArn }) => ({
    ...{ Identifier, Description, RetentionPeriod, LockState, RuleArn },
  }));
  return { Rules, NextToken: nextToken };
}

function listRulesIn(world: World, region: string): Rule[] {
  return [...world.retentionRules.values()].filter(({ RuleArn }) => RuleArn.split(':')[3] === region);
}

/** The entry for a resource that is deleted now, by the longest matching rule. Null if no rule retains it. */
export function findRetention<Resource extends { readonly tags: Readonly<Record<string, string>> }>(
  world: World,
  type: Rule['ResourceType'],
  region: string,
  resource: Resource,
): Binned<Resource> | null {
  const hasAny = (tags: ResourceTags) =>
    tags.some(
      ({ ResourceTagKey: key, ResourceTagValue: value }) =>
        Object.hasOwn(resource.tags, key) && (!value || resource.tags[key] === value),
    );
  const days = listRulesIn(world, region)
    .filter(({ ResourceType, ResourceTags = [], ExcludeResourceTags = [] }) => {
      return ResourceType === type && (ResourceTags.length > 0 ? hasAny(ResourceTags) : !hasAny(ExcludeResourceTags));
    })
    .map((rule) => rule.RetentionPeriod.RetentionPeriodValue);
  if (days.length === 0) return null;
  return { resource, enterTime: world.now(), exitTime: world.now() + Math.max(...days) * dayMs };
}

function parse<Request>(schema: z.ZodType<Request>, body: string): Request {
  const parsed = schema.safeParse(JSON.parse(body || '{}'));
  if (!parsed.success) throw invalid(z.prettifyError(parsed.error));
  return parsed.data;
}

function invalid(message: string): AwsFailure {
  return new AwsFailure('ValidationException', message);
}
