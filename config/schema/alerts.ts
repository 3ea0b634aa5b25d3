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
  name: label('the name of a rule').describe('Unique rule name, shown in reports, metrics and errors.'),
  from: z
    .enum(['alertmanager', 'aws'])
    .default('alertmanager')
    .describe('`alertmanager`: alerts posted to /v1/alerts/alertmanager. `aws`: events posted to /v1/events/aws.'),
  match: matchSchema.describe('Labels that must all match exactly. A list matches any of its values.'),
  scenario: z.enum(slugs).describe('Scenario to start.'),
  input: z
    .record(z.string(), z.unknown())
    .superRefine((input, context) => {
      for (const { text, keys } of listStrings(input)) {
        if (isTemplate(text)) continue;
        context.addIssue({ code: 'custom', path: keys, message: 'labels written as {{ name }}, and no other braces' });
      }
    })
    .describe(
      'Scenario input. `{{ namespace }}` is replaced by that label’s value. `approval` defaults to `required`; `automatic` defers to the approval policy.',
    ),
  cooldownMinutes: minutes.optional().describe('Overrides `alerts.cooldownMinutes` for this rule.'),
});

const alertmanagerSchema = z.strictObject({
  url: z
    .url({ protocol: /^https?$/, error: 'an http or https address such as https://alertmanager.example.com' })
    .max(500, 'at most 500 characters')
    .describe('URL of Alertmanager, including any path prefix.'),
  tokenFile: path.optional().describe('File with a bearer token (mode 0600).'),
});

/** An alert that matches no rule starts nothing. */
export const alertsSchema = z.strictObject({
  alertmanager: alertmanagerSchema
    .optional()
    .describe('Alertmanager API, queried for alerts that `max_alerts` truncated from a notification.'),
  cooldownMinutes: minutes
    .default(15)
    .describe('Minutes after a recovery ends during which alerts and events for the same target are deferred.'),
  rules: z
    .array(ruleSchema)
    .min(1, 'at least one rule')
    .max(1_000, 'at most 1000 rules')
    .superRefine((rules, context) => {
      const seen = new Set<string>();
      for (const [index, { name: one }] of rules.entries()) {
        if (seen.has(one)) {
          context.addIssue({ code: 'custom', path: [index, 'name'], message: 'a unique rule name' });
        }
        seen.add(one);
      }
    })
    .describe('Alert rules. The first match applies.'),
});

export type AlertRule = z.infer<typeof ruleSchema>;
export type Alertmanager = z.infer<typeof alertmanagerSchema>;
