import { Command } from 'commander';
import { sandboxHint } from '../../../config/settings.ts';
import { type OutputOptions, outputOption, printJson, printStderr, printText, styleOf, widthOf } from '../output.ts';
import { renderFindings } from '../render/findings.ts';
import { printable } from '../render/format.ts';

export function doctorCommand(): Command {
  return new Command('doctor')
    .description(
      'Check the configuration, connections and permissions that recoveries need, and say which commands would work. Read-only. Exits 1 if a check fails.',
    )
    .addOption(outputOption())
    .action(async ({ output }: OutputOptions) => {
      const { runDoctor } = await import('../../../worker/doctor/doctor.ts');
      const findings = await runDoctor();
      if (output === 'json') printJson(findings);
      else printText(renderFindings(printable(findings), styleOf(process.stdout), widthOf(process.stdout)).join('\n'));
      if (!findings.some(({ state }) => state === 'fail')) return;
      process.exitCode = 1;
      const hint = sandboxHint();
      if (hint !== null) printStderr(hint);
    });
}
