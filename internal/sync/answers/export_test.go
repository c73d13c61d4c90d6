package answers

var AnswerKey = answerKey

const SmallAnswer = smallAnswer
