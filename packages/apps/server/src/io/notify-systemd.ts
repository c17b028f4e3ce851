import { spawn } from 'node:child_process'
import type { Logger } from '@gregor/base'

/**
 * Tells systemd that the service has started, for a unit of Type=notify. This takes a datagram to a local socket, which Node
 * cannot send, so systemd's own command sends it. It needs NotifyAccess=all.
 */
export function notifySystemdReady(logger: Logger): void {
  if (process.env['NOTIFY_SOCKET'] === undefined) return
  spawn('systemd-notify', ['--ready'], { stdio: 'ignore' }).on('error', ({ message }) => {
    logger.warn({}, `cannot notify systemd that the broker is ready, so systemd may stop it: ${message}`)
  })
}
