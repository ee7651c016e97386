'use strict';

// The former name of sentinel-deployment.js, for programs outside this repository.

exports.startCluster = require('./sentinel-deployment').startSentinelDeployment;
