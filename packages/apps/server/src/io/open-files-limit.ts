import { readFileSync } from 'node:fs'

/** Returns Infinity if there is no limit. Node raises the soft limit to the hard limit at startup. */
export function openFilesLimit(): number {
  const limit = Number(fromProc() ?? fromReport())
  return limit > 0 ? limit : Infinity
}

/** On Linux, parsing "Max open files  1024  4096  files" is 100 times faster than generating a diagnostic report. */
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
  // Without this option, generating the report would trigger a DNS lookup for every host that the process is connected
  // to.
  report.excludeNetwork = true
  const { userLimits } = report.getReport() as ReportedLimits
  report.excludeNetwork = excludeNetwork ?? false
  return userLimits?.open_files?.soft
}
