import type { Datum } from '@gregor/console-api/responses'
import { Text, visible } from '../../ui/index.ts'

const isStructured = ({ format }: Datum): boolean => format !== 'text' && format !== 'hex'

export const formatLabel = ({ format, isGuess }: Datum): string => (isGuess ? `${format} (guess)` : format)

/** Null and empty values have their own styles, so that they cannot be confused with literal text. */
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

/** Text above this length is not highlighted, because highlighting would create too many DOM elements. */
const MARKED_LENGTH_MAX = 30_000

function withNames(json: string) {
  if (json.length > MARKED_LENGTH_MAX) return json
  return json
    .split(/("(?:[^"\\]|\\.)*(?:":?)?)/)
    .map((part) => (/^".*":$/.test(part) ? <span class="json-name">{part}</span> : part))
}

/** Set `labelsGuess` to label a guessed format. This is needed if no other column shows the format. */
export function DatumLine({ datum, labelsGuess = false }: { readonly datum: Datum; readonly labelsGuess?: boolean }) {
  // If the format was guessed, the note says why the bytes could not be decoded with a schema. That note is shown only
  // when the record is opened.
  const note = datum.isGuess ? labelsGuess && formatLabel(datum) : datum.note
  return (
    <>
      <div class="datum-line">
        <DatumText datum={datum} />
      </div>
      {note && <Text small value={note} />}
    </>
  )
}
