// `npm start`: runs the order system and generates orders for it.
import { setTimeout as pause } from 'node:timers/promises'
import './server.js'

const goods = [
  { item: 'Coffee beans, 1 kg', cents: 2400 },
  { item: 'Hand grinder', cents: 8900 },
  { item: 'Paper filters', cents: 650 },
  { item: 'Gooseneck kettle', cents: 6900 },
  { item: 'Two espresso cups', cents: 1800 },
  { item: 'Milk jug', cents: 2200 }
]
// These timers do not keep the process alive after the server stops.
const someTime = (seconds) => pause(1000 * seconds * (0.5 + Math.random()), undefined, { ref: false })

async function live(id) {
  const states = ['placed', 'paid', 'packed', 'shipped']
  if (Math.random() < 0.12) states.splice(2, 2, 'cancelled')
  const good = goods[Math.floor(Math.random() * goods.length)]
  for (const state of states) {
    const url = `http://localhost:${process.env.PORT ?? 8080}/orders/${id}/${state}`
    const response = await fetch(url, { method: 'POST', body: JSON.stringify(state === 'placed' ? good : {}) })
    // A user changed the order on the web page first.
    if (!response.ok) return
    await someTime(6)
  }
}

let number = Math.floor(Date.now() / 1000) % 1_000_000
setInterval(() => {
  live(`A-${number++}`).catch(() => {}) // Errors occur only while the server is shutting down.
}, 900).unref()
