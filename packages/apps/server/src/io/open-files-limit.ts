import { readFileSync } from 'node:fs'

/**
 * How many files and sockets this process may have open; Infinity when there is no limit. Node raises the soft limit to the
 * hard one when it starts.
 */
export function openFilesLimit(): number {
  const soft = fromProc() ?? fromReport()
  const limit = Number(soft)
  return limit > 0 ? limit : Infinity
}

/** A line such as "Max open files  1024  4096  files". Linux has it, and reading it is a hundred times faster than the report. */
function fromProc(): string | undefined {
  try {
    return /^Max open files\s+(\S+)/m.exec(readFileSync('/proc/self/limits', 'latin1'))?.[1]
  } catch {
    return undefined
  }
}

interface ReportedLimits {
  readonly userLimits?: { readonly open_files?: { readonly soft: number | string } }
}

function fromReport(): number | string | undefined {
  const report: { excludeNetwork?: boolean; getReport(): object } = process.report
  const { excludeNetwork } = report
  // Otherwise the report resolves the names of all hosts that the process is connected to.
  report.excludeNetwork = true
  const { userLimits } = report.getReport() as ReportedLimits
  report.excludeNetwork = excludeNetwork ?? false
  return userLimits?.open_files?.soft
}
