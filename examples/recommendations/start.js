// `npm start`: runs the website and simulates visitors who mostly view films of one genre.
import { randomUUID } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import './server.js'

const films = JSON.parse(await readFile(new URL('films.json', import.meta.url), 'utf8'))
const genres = [...new Set(films.map(({ genre }) => genre))]
const oneOf = (list) => list[Math.floor(Math.random() * list.length)]
const newVisitor = () => ({ id: randomUUID(), genre: oneOf(genres), clicksLeft: 6 + Math.random() * 6 })
const visitors = Array.from({ length: 12 }, newVisitor)

function lookAround() {
  const index = Math.floor(Math.random() * visitors.length)
  const visitor = visitors[index]
  const film = oneOf(Math.random() < 0.9 ? films.filter(({ genre }) => genre === visitor.genre) : films)
  fetch(`http://localhost:${process.env.PORT ?? 8080}/clicks`, {
    method: 'POST',
    body: JSON.stringify({ visitor: visitor.id, film: films.indexOf(film) })
  }).catch(() => {}) // Errors occur only while the website is shutting down.
  if (--visitor.clicksLeft < 0) visitors[index] = newVisitor()
}
setInterval(lookAround, 50).unref()
