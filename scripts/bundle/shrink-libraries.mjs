import { minifySync } from 'rolldown/utils'

/**
 * Minifies the chunks that consist mostly of third-party code, to keep the package small. Minified chunks lose their
 * source maps. The chunks in `except` are not minified, because Node prints the whole source line for an uncaught
 * error.
 */
export function shrinkLibraries({ except }) {
  return {
    name: 'shrink-libraries',
    generateBundle(_, files) {
      for (const file of Object.values(files)) {
        if (file.type !== 'chunk' || except.includes(file.name) || !isMostlyForeign(file)) continue
        const { code, errors } = minifySync(file.fileName, file.code, { mangle: { keepNames: true }, compress: false })
        if (errors.length > 0) throw new Error(`${file.fileName} cannot be minified: ${errors[0].message}`)
        // Escapes non-ASCII characters, as in the other chunks.
        file.code = code.replaceAll(
          /[\u0080-\uffff]/g,
          (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`
        )
        delete files[`${file.fileName}.map`]
      }
    }
  }
}

function isMostlyForeign({ modules }) {
  let surplus = 0
  for (const [id, { renderedLength }] of Object.entries(modules)) {
    surplus += id.includes('/node_modules/') ? renderedLength : -renderedLength
  }
  return surplus > 0
}
