import { type Copy, type MoveProgress, wayText } from '@gregor/admin/moves'
import { duration, sizeText } from '@gregor/base/format'
import { partitionText } from '@gregor/client'

/** For example `orders-0 is moving from broker 1 to 4: broker 4 has copied 1.0 GiB of 2.1 GiB, 1 min 5 s left`. */
export function moveText(move: MoveProgress): string {
  const left = move.secondsLeft === null || move.secondsLeft === 0 ? '' : `, ${duration(move.secondsLeft * 1000)} left`
  const copies = move.copies.map(copyText).join('; ')
  const way = `${partitionText(move)} ${wayText(move)}`
  if (move.leader < 0) return `${way}, but has no leader to copy from`
  return `${way}${copies === '' ? '' : ': '}${copies}${left}`
}

function copyText({ broker, state, bytes: copied, totalBytes }: Copy): string {
  if (state === 'down') return `broker ${broker} is down, and the move is waiting for it`
  if (state === 'in sync') return `broker ${broker} has copied everything`
  if (copied === null) return `broker ${broker} is copying the records`
  return `broker ${broker} has copied ${sizeText(copied)}${totalBytes === null ? '' : ` of ${sizeText(Math.max(copied, totalBytes))}`}`
}
