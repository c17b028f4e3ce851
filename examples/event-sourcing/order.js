/** The order events, each with the states in which it is allowed. A new order has no state. */
const statesBefore = {
  placed: [undefined],
  paid: ['placed'],
  packed: ['paid'],
  shipped: ['packed'],
  cancelled: ['placed', 'paid', 'packed']
}

export const canHappen = (event, order) => statesBefore[event]?.includes(order?.state) ?? false

/** Returns the sequence number that the order's next event must have. */
export const nextNumber = (order) => (order?.history.length ?? 0) + 1

/**
 * Returns the order with the event applied. Returns the same object if the event has no effect, either because it was
 * already applied or because a concurrent event has the same sequence number.
 */
export function apply(order, { number, state, at, ...details }) {
  if (number !== nextNumber(order) || !canHappen(state, order)) return order
  return { ...order, ...details, state, history: [...(order?.history ?? []), { state, at }] }
}
