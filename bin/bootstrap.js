// Entry of every npm script: plain Node, so that it runs on a fresh clone. Installs the locked dependencies when they are
// missing or older than the lock file, then runs the wanted command from node_modules/.bin.
import { spawnSync } from 'node:child_process';
import { lstatSync, readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));
const bin = join(root, 'node_modules', '.bin');
const [major, minor] = process.versions.node.split('.').map(Number);
if (major < 20 || (major === 20 && minor < 19)) {
  console.error(
    `Rekindle needs Node >= 20.19, this is ${process.versions.node}. Install a newer Node and run the command again.`,
  );
  process.exit(1);
}

function run(command, args, stdout = 'inherit') {
  const outcome = spawnSync(command, args, {
    cwd: root,
    stdio: ['inherit', stdout, 'inherit'],
    env: { ...process.env, PATH: `${bin}${delimiter}${process.env.PATH}` },
  });
  if (outcome.error) throw outcome.error;
  return outcome.status ?? 1;
}

/** Whether everything that the lock file names is there in its version. What is optional may be for another platform. */
function installed() {
  try {
    const packages = (...path) => JSON.parse(readFileSync(join(root, ...path), 'utf8')).packages;
    const there = packages('node_modules', '.package-lock.json');
    return Object.entries(packages('package-lock.json')).every(
      ([path, { version, optional }]) => path === '' || (there[path]?.version ?? (optional && version)) === version,
    );
  } catch {
    return false; // nothing was installed yet
  }
}

if (!installed()) {
  if (lstatSync(join(root, 'node_modules'), { throwIfNoEntry: false })?.isSymbolicLink()) {
    console.error(
      'rekindle: node_modules is a link to packages that are not those of package-lock.json, and installing would empty the folder ' +
        'behind it. Remove the link and run the command again, or run npm ci where it leads.',
    );
    process.exit(1);
  }
  // Progress goes to stderr, because callers read stdout: `npm pack` prints the tarball's name there.
  console.error('rekindle: installing the locked dependencies ...');
  // An enclosing `npm install --global` or `--omit=dev` passes its settings on through the environment.
  const here = [`--prefix=${root}`, '--global=false', '--location=project', '--include=dev'];
  const status = run('npm', ['ci', ...here, '--no-audit', '--no-fund'], process.stderr);
  if (status !== 0) process.exit(status);
}

const [command, ...args] = process.argv.slice(2);
process.exit(run(command, args));
