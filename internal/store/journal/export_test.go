package journal

// LongFrom gives the long head to records with so many bytes of writes, in place of 4 GiB.
func (j *Journal) LongFrom(length int64) { j.long = length }
