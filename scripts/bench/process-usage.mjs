import { execFile } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { promisify } from 'node:util'

/** Clock ticks per second in /proc. The value is the same on every machine that Node runs on. */
const TICKS_PER_SECOND = 100

/**
 * Reads a process's CPU seconds and memory from the operating system. The broker's metrics are not used, because
 * scraping thousands of partitions would distort the measurement.
 */
export async function processUsage(pid) {
  return process.platform === 'linux' ? usageByProc(pid) : usageByPs(pid)
}

/** Like `processUsage`, but sums the usage of a process and its descendants. */
export async function usageOfAll(pid) {
  const { stdout } = await promisify(execFile)('ps', ['-A', '-o', 'pid=,ppid='])
  const processes = stdout
    .trim()
    .split('\n')
    .map((line) => line.trim().split(/\s+/).map(Number))
  const family = [pid]
  for (const parent of family) family.push(...processes.flatMap(([child, ppid]) => (ppid === parent ? [child] : [])))
  const usages = await Promise.all(family.map(processUsage))
  return {
    cpuSeconds: usages.reduce((sum, { cpuSeconds }) => sum + cpuSeconds, 0),
    residentBytes: usages.reduce((sum, { residentBytes }) => sum + residentBytes, 0)
  }
}

async function usageByProc(pid) {
  const [stat, status] = await Promise.all(['stat', 'status'].map((file) => readFile(`/proc/${pid}/${file}`, 'utf8')))
  // The process name is in parentheses and may contain spaces. The first field after it is field 3 of the file.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  return {
    cpuSeconds: (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND,
    residentBytes: Number(/^VmRSS:\s+(\d+) kB$/m.exec(status)[1]) * 1024
  }
}

/** The format of `time` is [days-][hours:]minutes:seconds. */
async function usageByPs(pid) {
  const { stdout } = await promisify(execFile)('ps', ['-o', 'rss=,time=', '-p', String(pid)])
  const [kibibytes, time] = stdout.trim().split(/\s+/)
  const [seconds, minutes, hours = 0, days = 0] = time.split(/[-:]/).toReversed().map(Number)
  return {
    cpuSeconds: ((days * 24 + hours) * 60 + minutes) * 60 + seconds,
    residentBytes: Number(kibibytes) * 1024
  }
}
