const ring = 'M8 1.75a6.25 6.25 0 1 0 0 12.5a6.25 6.25 0 0 0 0-12.5'

/** SVG paths on a 16 by 16 grid. */
const strokes = {
  ok: `${ring}M5.4 8.2l1.8 1.8l3.4-3.8`,
  warn: 'M8 2.2l6.3 11.2H1.7zM8 6.6v2.8M8 11.4v.1',
  bad: `${ring}M5.9 5.9l4.2 4.2M10.1 5.9l-4.2 4.2`,
  info: `${ring}M8 7.5V11M8 5.1v.1`,
  neutral: `${ring}M5.5 8h5`,
  overview: 'M1.5 8h3l2-5l3 10l2-5h3',
  charts: 'M2 2v12h12M5 10l3-3.5l2 2l3.5-4.5',
  topics: 'M8 2l6 3l-6 3l-6-3zM2 8l6 3l6-3M2 11l6 3l6-3',
  sql: 'M2 2.5h12v11H2zM4.8 6l2.2 2l-2.2 2M8.8 10.5h2.6',
  jobs: `${ring}M6.6 5.5l4 2.5l-4 2.5z`,
  connectors: 'M6 1.5V5M10 1.5V5M3.5 5h9v2.5a4.5 4.5 0 0 1-9 0zM8 12v2.5',
  groups:
    'M6 3a2.2 2.2 0 1 0 0 4.4A2.2 2.2 0 0 0 6 3M1.8 13.5c0-5 8.4-5 8.4 0M10.8 3.2c2 .6 2 3.4 0 4M12.3 9.9c1.2.6 1.9 1.8 1.9 3.6',
  schemas: 'M5.5 2.5C2 2.5 5.5 8 2 8c3.5 0 0 5.5 3.5 5.5M10.5 2.5C14 2.5 10.5 8 14 8c-3.5 0 0 5.5-3.5 5.5',
  transactions: 'M8 5.2a2.8 2.8 0 1 0 0 5.6a2.8 2.8 0 0 0 0-5.6M1.5 8h3.7M10.8 8h3.7',
  brokers: 'M2 2.5h12v4.5H2zM2 9h12v4.5H2zM4.5 4.75h.1M4.5 11.25h.1',
  quorum: 'M6.2 2h3.6v3.6H6.2zM1.8 10.4h3.6V14H1.8zM10.6 10.4h3.6V14h-3.6zM8 5.6V8M3.6 10.4V8h8.8v2.4',
  moves: 'M2.5 5h11M11 2.5L13.5 5L11 7.5M13.5 11h-11M5 8.5L2.5 11L5 13.5',
  links: 'M6 4.5H5a3.5 3.5 0 0 0 0 7h1M10 4.5h1a3.5 3.5 0 0 1 0 7h-1M5.5 8h5',
  lock: 'M3 7h10v7H3zM5.2 7V4.8a2.8 2.8 0 0 1 5.6 0V7',
  settings: 'M2 5h12M2 11h12M6 3v4M10.5 9v4',
  search: 'M7 2.5a4.5 4.5 0 1 0 0 9a4.5 4.5 0 0 0 0-9M10.4 10.4L14 14',
  menu: 'M2 4h12M2 8h12M2 12h12',
  close: 'M4 4l8 8M12 4l-8 8',
  check: 'M3 8.5l3.2 3.2L13 4.5',
  copy: 'M6 6h8v8H6zM3.5 10H2V2h8v1.5',
  plus: 'M8 3v10M3 8h10',
  play: 'M4.5 3l8.5 5l-8.5 5z',
  pause: 'M5.5 3v10M10.5 3v10',
  refresh: 'M13.3 9.5A5.5 5.5 0 1 1 13 5.7M13.5 2v4h-4',
  download: 'M8 2v8M5 7l3 3l3-3M2.5 13.5h11',
  up: 'M4.5 10L8 6.5l3.5 3.5',
  down: 'M4.5 6.5L8 10l3.5-3.5',
  right: 'M6.5 4.5L10 8l-3.5 3.5'
}

export type IconName = keyof typeof strokes

/** Icons always appear next to text, so they are hidden from screen readers. */
export function Icon({ name }: { readonly name: IconName }) {
  return (
    <svg class="icon" viewBox="0 0 16 16" aria-hidden="true">
      <path d={strokes[name]} />
    </svg>
  )
}
