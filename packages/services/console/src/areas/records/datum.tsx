import type { Datum } from '@gregor/console-api/answers'
import { Text, visible } from '../../ui/index.ts'

const isStructured = ({ format }: Datum): boolean => format !== 'text' && format !== 'hex'

/** Null and empty have a look of their own, which no text can take. */
export function DatumText({ datum, keepLines = false }: { readonly datum: Datum; readonly keepLines?: boolean }) {
  const { format, text, isCut } = datum
  if (text === '') return <span class="absent">{format === 'null' ? 'null' : 'empty'}</span>
  const shown = visible(isStructured(datum) && !keepLines ? text.replaceAll(/[\r\n]\s*/g, ' ') : text, { keepLines })
  return (
    <bdi class="mono" dir="ltr">
      {isStructured(datum) ? withNames(shown) : shown}
      {isCut && '…'}
    </bdi>
  )
}

/** Longer texts would need too many elements. */
const MARKED_LENGTH_MAX = 30_000

/** Sets the names of JSON fields apart from their values. */
function withNames(json: string) {
  if (json.length > MARKED_LENGTH_MAX) return json
  return json
    .split(/("(?:[^"\\]|\\.)*(?:":?)?)/)
    .map((part) => (/^".*":$/.test(part) ? <span class="json-name">{part}</span> : part))
}

/** One line of a key or value, and why it is not shown in a better way. */
export function DatumLine({ datum }: { readonly datum: Datum }) {
  return (
    <>
      <div class="datum-line">
        <DatumText datum={datum} />
      </div>
      {datum.note !== undefined && (
        <small>
          <Text value={datum.note} />
        </small>
      )}
    </>
  )
}
