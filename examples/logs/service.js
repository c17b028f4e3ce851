// Prints sample log output: `node service.js web`, `payments` or `mail`. The payment service occasionally reports bank
// timeouts.
import { setTimeout as pause } from 'node:timers/promises'

const number = (below) => Math.floor(below * Math.random())
const started = Date.now()
/** The bank is down for 8 of every 90 seconds, starting soon after launch. */
const bankIsAway = () => (Date.now() - started + 82_000) % 90_000 < 8_000

const services = {
  web: { pauseMs: 250, line: () => `GET /films/${number(500)} 200 in ${5 + number(40)} ms` },
  payments: {
    pauseMs: 700,
    line: () =>
      bankIsAway()
        ? `ERROR order A-${1000 + number(9000)}: the bank did not answer within 2 seconds`
        : `order A-${1000 + number(9000)} is paid, ${5 + number(95)}.00 €`
  },
  mail: { pauseMs: 1500, line: () => `sent "Your order A-${1000 + number(9000)}" in ${80 + number(300)} ms` }
}

const { pauseMs, line } = services[process.argv[2]]
for (;;) {
  console.log(line())
  await pause(pauseMs * (0.5 + Math.random()))
}
