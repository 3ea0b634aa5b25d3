import { describe, expect, it } from 'vitest';
import { checkedInput, findScenario, readInputText } from '../../../../client/cli/read-input.ts';

const scenario = findScenario('volume-rebind');
const options = { cluster: 'prod', requestedBy: 'jo' };
const whole = '{"namespace":"production","pvc":"data-db-0"}';

describe('input of a recovery', () => {
  it('takes the cluster from the option and notes who asked', () => {
    expect(checkedInput(scenario, whole, options)).toEqual({
      cluster: 'prod',
      namespace: 'production',
      pvc: 'data-db-0',
      requestedBy: 'jo',
    });
  });

  it('keeps who asked when the input has it', () => {
    const text = '{"namespace":"production","pvc":"data-db-0","requestedBy":"alert"}';
    expect(checkedInput(scenario, text, options).requestedBy).toBe('alert');
  });

  it('puts --dry-run and --approval into the input', () => {
    const given = { ...options, dryRun: true, approval: 'required' };
    expect(checkedInput(scenario, whole, given)).toMatchObject({ dryRun: true, approval: 'required' });
  });

  it.each([
    ['empty text', ''],
    ['a list', '[]'],
    ['null', 'null'],
    ['a number', '3'],
    ['half an object', '{"namespace":'],
  ])('rejects %s', (_what, text) => {
    expect(() => checkedInput(scenario, text, options)).toThrow(/--input/);
  });

  it('rejects an option that contradicts the input, naming both', () => {
    const text = '{"cluster":"dr","namespace":"production","pvc":"data-db-0"}';
    expect(() => checkedInput(scenario, text, options)).toThrow(/"dr".*"prod"/);
  });

  it('names contradictions, wrong fields and an unknown cluster all at once', () => {
    const text = '{"cluster":"prd","namespace":5,"approval":"maybe","pvc":"a"}';
    const given = { ...options, approval: 'required' };
    const attempt = () => checkedInput(scenario, text, given, ['prod', 'dr']);
    for (const part of ['cluster: the input has "prd"', 'approval: the input has "maybe"', 'namespace: got 5']) {
      expect(attempt).toThrow(part);
    }
    expect(attempt).toThrow('cluster: got "prd", the inventory has prod, dr. Did you mean prod?');
  });

  it('rejects a cluster that the inventory lacks, and takes one that it has', () => {
    expect(() => checkedInput(scenario, whole, options, ['dr'])).toThrow('the inventory has dr');
    expect(checkedInput(scenario, whole, options, ['prod']).cluster).toBe('prod');
  });

  it('rejects a person named twice differently', () => {
    const text = '{"namespace":"production","pvc":"data-db-0","requestedBy":"alert"}';
    expect(() => checkedInput(scenario, text, { ...options, actor: 'jo' })).toThrow(/requestedBy: .*--actor is "jo"/);
  });

  it('rejects a field that is written twice: the second would win in silence', () => {
    const text = '{"namespace":"production","pvc":"data-db-0","dryRun":true,"dryRun":false}';
    expect(() => checkedInput(scenario, text, options)).toThrow(/a field is written twice, at line 1, column 5\d/);
  });

  it('takes a byte order mark, as editors of Windows write it', () => {
    expect(checkedInput(scenario, `\ufeff${whole}`, options).cluster).toBe('prod');
  });

  it.each([
    ['a text of megabytes', () => `{"reason":"${'a'.repeat(2_000_000)}"}`, /longer than/],
    ['a million brackets', () => `${'['.repeat(500_000)}${']'.repeat(500_000)}`, /nested deeper than 64/],
    ['a field with a name of a megabyte', () => `{"${'n'.repeat(1_000_000)}":1}`, /unknown field n+\.\.\./],
    ['escape codes for the terminal', () => '{"pvc":"\\u001b[2J\\u202eabc"}', /pvc: got "\\u001b\[2J\\u202eabc"/],
  ])('answers %s in a few lines', (_what, text, message) => {
    const attempt = () => checkedInput(scenario, text(), options);
    expect(attempt).toThrow(message);
    try {
      attempt();
    } catch (error) {
      expect((error as Error).message.length).toBeLessThan(4_000);
    }
  });

  it('rejects the other clusters that an input names and the inventory lacks', () => {
    const text = '{"fromCluster":"prd","toCluster":"dr","backup":"latest"}';
    const restore = findScenario('cross-cluster-restore');
    const attempt = () => checkedInput(restore, text, { ...options, cluster: 'dr' }, ['prod', 'dr']);
    expect(attempt).toThrow('fromCluster: got "prd", the inventory has prod, dr. Did you mean prod?');
  });

  it.each([
    ['an empty namespace', '{"namespace":"","pvc":"data-db-0"}', /namespace: got ""/],
    ['a wrong type', '{"namespace":"production","pvc":["a"]}', /pvc: got \["a"\], expected a string/],
    ['an unknown field', '{"namespace":"production","pvc":"a","snapshot":"s"}', /unknown field snapshot/],
    ['a rate out of range', '{"namespace":"p","pvc":"a","initializationRateMiBps":50}', /100 to 300/],
  ])('rejects %s by the name of the field', (_what, text, message) => {
    expect(() => checkedInput(scenario, text, options)).toThrow(message);
  });
});

describe('text of --input', () => {
  it('is inline JSON when it looks like it, an empty object when absent', () => {
    expect(readInputText(' {"a":1}')).toBe(' {"a":1}');
    expect(readInputText(undefined)).toBe('{}');
  });

  it('names what was given when it is no readable file', () => {
    expect(() => readInputText('/nowhere/input.json')).toThrow('/nowhere/input.json');
  });
});

describe('scenario', () => {
  it('unknown names those that there are', () => {
    expect(() => findScenario('zzz')).toThrow(/available: .*volume-rebind/);
  });
});
