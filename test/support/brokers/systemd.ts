import { existsSync } from 'node:fs'
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { type RunResult, run } from '../run.ts'
import { repository } from '../sources.ts'
import { until } from '../until.ts'

const systemd = '/lib/systemd/systemd'

/**
 * This script runs as PID 1 of a minimal host that has its own namespaces, including a network namespace. The
 * repository is mounted at /opt/gregor. Nothing else on the real host is writable. $1 is the repository, and $2 is the
 * directory that contains the units.
 */
const boot = `
set -e
mount --make-rprivate /
ip link set lo up
mount -t tmpfs tmpfs /mnt
mkdir /mnt/units /mnt/repository
mount --bind "$2" /mnt/units
mount --bind "$1" /mnt/repository
for folder in /opt /var/lib /var/cache /var/log /tmp /run; do mount -t tmpfs tmpfs $folder; done
mkdir -p /opt/gregor /run/lock /run/systemd/system /run/etc
mount --bind /mnt/repository /opt/gregor
cp -r /etc /run/etc
mount --bind /run/etc/etc /etc
rm -rf /etc/gregor
mkdir /etc/gregor
cp /mnt/units/server.properties /etc/gregor/
cp /mnt/units/*.service /run/systemd/system/
useradd --system --user-group --home-dir /var/lib/gregor gregor
printf '[Unit]\\nDefaultDependencies=no\\nAllowIsolate=yes\\n' > /run/systemd/system/small.target
container=lxc exec ${systemd} --system --unit=small.target --log-target=console
`

/** A real systemd instance for testing units. */
export interface Systemd {
  /** Runs a command in systemd's namespaces. */
  run(command: string, ...args: string[]): Promise<RunResult>
  stop(): Promise<void>
}

/** Returns true if this process can start systemd. Otherwise, it prints a notice that lists the skipped checks. */
export function systemdPossible(unchecked: string): boolean {
  if (process.getuid?.() === 0 && existsSync(systemd)) return true
  console.info(`no systemd can be started here, which takes root: ${unchecked}`)
  return false
}

/** `units` is a directory with service files and a server.properties. */
export async function startSystemd(units: string): Promise<Systemd> {
  const namespaces = [
    '--pid',
    '--mount',
    '--ipc',
    '--uts',
    '--cgroup',
    '--net',
    '--fork',
    '--kill-child',
    '--mount-proc'
  ]
  const outer = spawn('unshare', [...namespaces, 'bash', '-c', boot, 'boot', repository, units], {
    stdio: ['ignore', 'pipe', 'pipe']
  })
  let said = ''
  for (const stream of [outer.stdout, outer.stderr]) stream.setEncoding('utf8').on('data', (text) => (said += text))
  const stop = async (): Promise<void> => {
    if (outer.exitCode !== null || outer.signalCode !== null) return
    outer.kill('SIGKILL')
    await once(outer, 'exit')
  }
  try {
    const init = await until('systemd answers', async () => {
      if (outer.exitCode !== null) throw new Error(`systemd did not start:\n${said.slice(-2000)}`)
      const pid = await childOf(outer)
      const response = pid && (await inside(pid, 'systemctl', ['is-active', 'small.target']))
      return response && response.stdout.trim() === 'active' ? pid : undefined
    })
    return { run: (command, ...args) => inside(init, command, args), stop }
  } catch (error) {
    await stop()
    throw error
  }
}

async function childOf({ pid }: ChildProcess): Promise<string | undefined> {
  const children = await readFile(`/proc/${pid}/task/${pid}/children`, 'utf8').catch(() => '')
  return children.trim() || undefined
}

const inside = (pid: string, command: string, args: readonly string[]): Promise<RunResult> =>
  run('nsenter', ['-t', pid, '--mount', '--pid', '--ipc', '--uts', '--net', '--cgroup', command, ...args])
