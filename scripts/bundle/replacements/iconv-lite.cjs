// Replaces iconv-lite and its 150 kB of tables with Node's decoders. Gregor exchanges all data with MySQL in UTF-8. But
// a server writes some messages in its default character set, and may expect that set until it receives SET NAMES.
// mysql2 passes each string in one piece, so neither direction needs state.

/** The character sets for which TextDecoder has another name than mysql2. */
const labels = {
  cesu8: 'utf-8',
  cp932: 'sjis',
  eucjp: 'euc-jp',
  eucjpms: 'euc-jp',
  euckr: 'euc-kr',
  koi8r: 'koi8-r',
  koi8u: 'koi8-u',
  latin7: 'iso-8859-13',
  macroman: 'macintosh',
  tis620: 'tis-620'
}

exports.getDecoder = (name) => {
  const decoder = decoderFor(labels[name] ?? name)
  return { write: (bytes) => decoder.decode(bytes), end() {} }
}

function decoderFor(label) {
  try {
    return new TextDecoder(label)
  } catch {
    // Node lacks a few rare sets, such as cp850. The ASCII part of a message is still readable.
    return new TextDecoder()
  }
}

exports.getEncoder = (name) => ({
  write(text) {
    const differsFromUtf8 = name === 'cesu8' ? /[\u{10000}-\u{10ffff}]/u : /\P{ASCII}/u
    if (differsFromUtf8.test(text)) throw new Error(`the connection uses the character set ${name} instead of utf8mb4`)
    return Buffer.from(text)
  },
  end() {}
})
