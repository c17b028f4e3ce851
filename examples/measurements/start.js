// `npm start`: runs the chart and measures this machine. On other machines, run only `node measure.js`.
import './server.js'
import './measure.js'
