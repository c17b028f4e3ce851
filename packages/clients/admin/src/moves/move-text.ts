import { sizeText } from '@gregor/base'
import { duration } from '@gregor/base/format'
import { partitionText } from '@gregor/client'
import type { Copy, MoveProgress } from './copies.ts'
import type { Move } from './moves.ts'

/** `orders-0 moves from broker 1 to 4: broker 4 has copied 1.0 GiB of 2.1 GiB, 1 min 5 s left`. */
export function moveText(move: MoveProgress): string {
  const left = move.secondsLeft === null || move.secondsLeft === 0 ? '' : `, ${duration(move.secondsLeft * 1000)} left`
  const copies = move.copies.map(copyText).join('; ')
  const way = `${partitionText(move)} ${wayText(move)}`
  if (move.leader < 0) return `${way}, but has no leader to copy from`
  return `${way}${copies === '' ? '' : ': '}${copies}${left}`
}

/** `moves from broker 1 to 4`. */
export function wayText({ adding, removing }: Pick<Move, 'adding' | 'removing'>): string {
  if (adding.length === 0) return `leaves broker ${removing.join(', ')}`
  if (removing.length === 0) return `gets replicas on broker ${adding.join(', ')}`
  return `moves from broker ${removing.join(', ')} to ${adding.join(', ')}`
}

function copyText({ broker, state, bytes: copied, totalBytes }: Copy): string {
  if (state === 'down') return `broker ${broker} is down, and the move waits for it`
  if (state === 'in sync') return `broker ${broker} has copied everything`
  if (copied === null) return `broker ${broker} copies the records`
  return `broker ${broker} has copied ${sizeText(copied)}${totalBytes === null ? '' : ` of ${sizeText(Math.max(copied, totalBytes))}`}`
}
