import { spawn } from 'node:child_process'
import type { Socket } from 'node:net'
import type { Logger } from '@gregor/base'

const POLL_INTERVAL_SECONDS = 0.2

/**
 * The script uses only bash builtins, so the watchdog never forks and needs only about 3 MB of memory. The watchdog's
 * input is closed when the broker exits. `read` blocks, and returns a code above 128 on timeout. The process state is T
 * if the process is stopped, t if it is being traced, and D if it is waiting for disk I/O. The state is within
 * the first 40 bytes of the main thread's stat file, which is cheaper to read than the totals for all threads.
 */
const script = `
broker=$1 polls=$2 node=$3 message=$4 stopped=0
while :; do
  read -r -t ${POLL_INTERVAL_SECONDS}
  [ $? -le 128 ] && exit 0
  read -r -n 40 stat 2> /dev/null < /proc/$broker/task/$broker/stat || exit 0
  after=\${stat##*) }
  if [[ $after == T* ]]; then stopped=$((stopped + 1)); else stopped=0; fi
  if [ $stopped -ge $polls ]; then
    printf '{"level":50,"time":"%(%FT%T)T.000Z","node":%d,"msg":"%s"}\\n' -1 "$node" "$message" >&2
    kill -KILL $broker
    exit 0
  fi
done
`

export interface StopWatchdogOptions {
  /** `stopped.process.kill.ms`. 0 disables the watchdog. */
  readonly stoppedMs: number
  readonly nodeId: number
  readonly logger: Logger
}

/**
 * Kills this process if it stays suspended (SIGSTOP) for `stoppedMs`. By then, other brokers have taken over its
 * partitions. Its connections are still open, however, so its clients would wait until they time out. The watchdog does
 * not react to slowness, such as a busy machine or a slow disk. It does not react to Ctrl-Z in a terminal either,
 * because Ctrl-Z also stops the watchdog. The watchdog requires Linux and bash. If it cannot run, a message is logged.
 */
export function startStopWatchdog({ stoppedMs, nodeId, logger }: StopWatchdogOptions): void {
  if (stoppedMs === 0) return
  const unwatched = (reason: string): void => {
    logger.info({}, `cannot start the watchdog that kills this process when it is stopped (SIGSTOP): ${reason}`)
  }
  if (process.platform !== 'linux') return unwatched('it requires Linux')
  const message = `process ${process.pid} was stopped (SIGSTOP) for ${stoppedMs} ms and has been killed, so that its clients connect to the new leaders (stopped.process.kill.ms)`
  const polls = Math.max(1, Math.round(stoppedMs / 1_000 / POLL_INTERVAL_SECONDS))
  const parameters = [process.pid, polls, nodeId, message].map(String)
  // Node's pipes are sockets, so bash would assume that sshd has started it, and run ~/.bashrc.
  const watchdog = spawn('bash', ['--norc', '-c', script, 'gregor-watchdog', ...parameters], {
    stdio: ['pipe', 'ignore', 'inherit'],
    env: { ...process.env, TZ: 'UTC', LC_ALL: 'C' }
  })
  watchdog.on('error', ({ message: reason }) => unwatched(reason))
  // The watchdog and its input pipe must not keep this process alive.
  watchdog.unref()
  const input = watchdog.stdin as Socket | null
  input?.on('error', () => {})
  input?.unref()
}
