import { z } from 'zod';
import { slugs } from '../../contracts/catalogue.ts';
import { label, line } from '../../contracts/name-schemas.ts';
import { isTemplate, labelName, listStrings } from '../label-template.ts';
import { minutes, path } from './names.ts';

const name = z
  .string()
  .regex(labelName, 'the name of a label such as alertname, or of a field of an AWS event such as detail.state');
const value = line(500, 'the value of a label');

/** Exact values only: an overly broad pattern would start unintended recoveries. */
const matchSchema = z
  .record(name, z.union([value, z.array(value).min(1, 'at least one value').max(100, 'at most 100 values')]))
  .refine((labels) => Object.keys(labels).length > 0, 'at least one label');

const ruleSchema = z.strictObject({
  name: label('the name of a rule').describe('Reports, metrics and errors name the rule by it.'),
  from: z
    .enum(['alertmanager', 'aws'])
    .default('alertmanager')
    .describe('`alertmanager`: alerts posted to /v1/alerts/alertmanager. `aws`: events posted to /v1/events/aws.'),
  match: matchSchema.describe('Labels that the alert must have, each with exactly this value or one of these.'),
  scenario: z.enum(slugs).describe('What is started.'),
  input: z
    .record(z.string(), z.unknown())
    .superRefine((input, context) => {
      for (const { text, keys } of listStrings(input)) {
        if (isTemplate(text)) continue;
        context.addIssue({ code: 'custom', path: keys, message: 'labels written as {{ name }}, and no other braces' });
      }
    })
    .describe(
      'Input of the scenario; `{{ namespace }}` stands for the value of that label. `approval` is `required` unless it says `automatic`, which leaves it to the approval policy.',
    ),
  cooldownMinutes: minutes.optional().describe('Instead of that of all rules.'),
});

const alertmanagerSchema = z.strictObject({
  url: z
    .url({ protocol: /^https?$/, error: 'an http or https address such as https://alertmanager.example.com' })
    .max(500, 'at most 500 characters')
    .describe('Address of Alertmanager, with its path prefix if it has one.'),
  tokenFile: path.optional().describe('File with a bearer token for it, mode 0600.'),
});

/** An alert that matches no rule starts nothing. */
export const alertsSchema = z.strictObject({
  alertmanager: alertmanagerSchema
    .optional()
    .describe('Asked for the alerts that a notification left out because of `max_alerts`.'),
  cooldownMinutes: minutes
    .default(15)
    .describe('After a recovery ended, new alerts and events for the same target are deferred for this long.'),
  rules: z
    .array(ruleSchema)
    .min(1, 'at least one rule')
    .max(1_000, 'at most 1000 rules')
    .superRefine((rules, context) => {
      const seen = new Set<string>();
      for (const [index, { name: one }] of rules.entries()) {
        if (seen.has(one)) {
          context.addIssue({ code: 'custom', path: [index, 'name'], message: 'a name that no rule before has' });
        }
        seen.add(one);
      }
    })
    .describe('The first rule that matches an alert decides.'),
});

export type AlertRule = z.infer<typeof ruleSchema>;
export type Alertmanager = z.infer<typeof alertmanagerSchema>;
