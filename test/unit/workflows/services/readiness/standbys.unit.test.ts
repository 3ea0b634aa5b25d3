import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { standbySchema } from '../../../../../config/schema/standby.ts';
import { formatMappingTemplate } from '../../../../../contracts/aws-references.ts';
import { evaluateStandby } from '../../../../../workflows/services/readiness/standbys.ts';

const answer = (value) => ({ kind: 'answer', answer: value });
const silence = { kind: 'silence', because: 'forbidden', next: 'Apply the role.' };
const finding = (fields) => answer([{ detail: 'a finding', next: 'Fix it.', isUnmet: false, ...fields }]);
const evaluate = (requirements, active = answer([])) =>
  evaluateStandby({ source: 'prod', cluster: 'dr' }, requirements, active);

it.each([
  ['nothing is missing', answer([]), answer([]), 'ok'],
  ['there is only a note', finding({}), answer([]), 'ok'],
  ['something is missing', finding({ isUnmet: true }), answer([]), 'gap'],
  ['a check did not run', finding({ isUnchecked: true }), answer([]), 'unknown'],
  ['the backup could not be read', silence, answer([]), 'unknown'],
  ['the workloads could not be listed', answer([]), silence, 'unknown'],
  ['both clusters are active', silence, answer(['Deployment shop/web']), 'gap'],
])('a standby where %s', (_title, requirements, active, state) => {
  expect(evaluate(requirements, active).state).toBe(state);
});

it('prints a mapping that the inventory accepts only once it is filled in', () => {
  const template = formatMappingTemplate(
    'prod',
    'dr',
    evaluate(finding({ unmapped: 'subnet-0000000a' })).unmapped,
  ).join('\n');
  const accepts = (text) => standbySchema.safeParse(parse(text).clusters.dr.standbyFor).success;
  expect(accepts(template)).toBe(false);
  expect(accepts(template.replace('""', 'sg-1111111a'))).toBe(false);
  expect(accepts(template.replace('""', 'subnet-1111111a'))).toBe(true);
});
