import type { Logger } from '@gregor/base'

/** Returns a logger that adds each message of `level` or higher to `lines`, followed by its fields. */
export function recordingLogger(lines: string[], level: 'info' | 'warn' = 'warn'): Logger {
  const keep = (fields: object, message: string): void => void lines.push(`${message} ${JSON.stringify(fields)}`)
  const ignore = (): void => {}
  const info = level === 'info' ? keep : ignore
  return { trace: ignore, debug: ignore, info, warn: keep, error: keep, child: () => recordingLogger(lines, level) }
}
