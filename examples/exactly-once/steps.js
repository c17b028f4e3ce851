/** The processing steps of an order. Each step reads one topic and writes the next. */
export const steps = {
  charge: { from: 'new-orders', to: 'payments', work: (order) => ({ ...order, charged: order.cents }) },
  ship: { from: 'payments', to: 'shipments', work: (order) => ({ ...order, parcel: `parcel of ${order.id}` }) }
}
