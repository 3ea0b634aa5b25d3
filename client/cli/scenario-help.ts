import { Help } from 'commander';
import { z } from 'zod';
import { type StartableScenario, scenarios } from '../../workflows/scenarios/index.ts';
import { columns } from './render/format.ts';

type JsonSchema = z.core.JSONSchema.JSONSchema;

/** Rekindle sets these fields itself. */
const internalFields: readonly string[] = ['requestProof', 'requesterAccount'];

/** The input fields of the scenario that `args` names, or else the list of scenarios. */
export function renderScenarioHelp(command: string, args: readonly string[]): string {
  const scenario = scenarios.find(({ slug }) => args.includes(slug));
  if (scenario !== undefined) return renderInputs(scenario);
  return [
    '\nScenarios:',
    ...columns(scenarios.map(({ slug, summary }) => [`  ${slug}`, summary])),
    `\nTo list the input fields of a scenario: rekindle ${command} <scenario> --help`,
  ].join('\n');
}

function renderInputs({ slug, summary, schema }: StartableScenario): string {
  const fields = renderFields(z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' }), '');
  return [`\n${slug}: ${summary}`, '\nInput fields (--input):', ...fields].join('\n');
}

/** Required fields come first. Nested fields follow their parent, as `parent.field` or `parent[].field`. */
function renderFields({ properties = {}, required = [] }: JsonSchema, prefix: string): string[] {
  return Object.entries(properties as Record<string, JsonSchema>)
    .filter(([name]) => !internalFields.includes(name))
    .toSorted(([left], [right]) => Number(required.includes(right)) - Number(required.includes(left)))
    .flatMap(([name, field]) => {
      const description = field.description === undefined ? [] : new Help().boxWrap(field.description, 74).split('\n');
      const items = field.items as JsonSchema | undefined;
      return [
        `  ${prefix}${name}: ${formatType(field)}${required.includes(name) ? ' (required)' : ''}`,
        ...description.map((line) => `      ${line}`),
        ...renderFields(items ?? field, `${prefix}${name}${items === undefined ? '' : '[]'}.`),
      ];
    });
}

function formatType(field: JsonSchema): string {
  const values = field.const === undefined ? field.enum : [field.const];
  if (values !== undefined) return values.map((value) => JSON.stringify(value)).join(' | ');
  const options = field.anyOf ?? field.oneOf;
  if (options !== undefined) return [...new Set(options.map(formatType))].join(' | ');
  if (field.type === 'array') return `list of ${formatType((field.items ?? {}) as JsonSchema)}`;
  const entries = field.additionalProperties;
  return typeof entries === 'object' ? `map of ${formatType(entries)}` : String(field.type ?? 'any');
}
