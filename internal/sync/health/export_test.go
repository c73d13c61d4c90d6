package health

var Alike = alike
var ReportKey = reportKey
