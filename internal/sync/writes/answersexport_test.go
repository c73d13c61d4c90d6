package writes

var AnswerKey = answerKey

const SmallAnswer = smallAnswer
