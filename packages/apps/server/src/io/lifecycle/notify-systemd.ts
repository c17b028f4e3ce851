import { spawn } from 'node:child_process'
import type { Logger } from '@gregor/base'

/**
 * Notifies systemd that a Type=notify service has started. Node cannot send datagrams to a Unix socket, so this runs
 * systemd's own command, which requires NotifyAccess=all.
 */
export function notifySystemdReady(logger: Logger): void {
  if (process.env['NOTIFY_SOCKET'] === undefined) return
  spawn('systemd-notify', ['--ready'], { stdio: 'ignore' }).on('error', ({ message }) => {
    logger.warn({}, `cannot notify systemd that the broker is ready, so systemd may stop it: ${message}`)
  })
}
