// Logs two lines in a row, ten times a second.
setInterval(() => {
  const id = String(process.hrtime.bigint())
  console.log('first', id)
  console.log('second', id)
}, 100)
