import { freePortRange } from '../support/brokers/ports.ts'
import type { Session } from './session.ts'

const ready = 'Ctrl-C stops all brokers cleanly'

/**
 * Returns a replacement for each `docker-compose` block of the failover drill, in order. The replacements use local
 * processes. test/compose/drill.test.ts runs the original blocks.
 */
export function stepsWithoutDocker(session: Session): (() => Promise<unknown>)[] {
  const gregor = 'node_modules/.bin/gregor'
  const startPrimary = () =>
    session.start(`echo $$ >primary.pid\nexec ${gregor} dev --data primary --file-roots files`, ready)
  async function start(): Promise<void> {
    const [kafka, rpc, admin] = [await freePortRange(3), await freePortRange(3), await freePortRange(3)]
    const ports = `--port ${kafka} --rpc-port ${rpc} --admin-port ${admin}`
    await session.run('mkdir files')
    await Promise.all([
      startPrimary(),
      session.start(`exec ${gregor} dev --data standby --file-roots files ${ports}`, ready)
    ])
    await session.run(
      `export PRIMARY=$GREGOR_BOOTSTRAP STANDBY=127.0.0.1:${kafka} FILES=$PWD/files
      upload() { cat >$FILES/.new && mv $FILES/.new $FILES/$1; }
      primary() { ${gregor} "$@"; }
      standby() { GREGOR_BOOTSTRAP=$STANDBY ${gregor} "$@"; }`
    )
  }
  const kill = () => session.run('pid=$(cat primary.pid)\nkill -KILL $(pgrep -P $pid) $pid')
  // Closing the session stops both clusters.
  return [start, kill, startPrimary, () => Promise.resolve()]
}
