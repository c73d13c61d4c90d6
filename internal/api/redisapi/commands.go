package redisapi

import (
	"time"

	"github.com/causeway-sync/causeway/internal/session"
)

// command is carried out in a transaction, perhaps more than once.
type command func(t *txn, args [][]byte) (any, error)

// entry describes a command. most is -1 for any number of arguments.
type entry struct {
	do          command
	least, most int
	writes      bool
}

// commands are those about keys. All others are of the connection.
var commands = map[string]entry{
	"get": {get, 1, 1, false}, "mget": {mget, 1, -1, false}, "strlen": {strlen, 1, 1, false},
	"set": {set, 2, -1, true}, "setnx": {setnx, 2, 2, true}, "setex": {setex, 3, 3, true}, "psetex": {psetex, 3, 3, true},
	"mset": {mset, 2, -1, true}, "getdel": {getdel, 1, 1, true}, "append": {appendTo, 2, 2, true},
	"incr": {add(1, false), 1, 1, true}, "decr": {add(-1, false), 1, 1, true},
	"incrby": {add(1, true), 2, 2, true}, "decrby": {add(-1, true), 2, 2, true},
	"getset": {getset, 2, 2, true}, "getex": {getex, 1, -1, true}, "msetnx": {msetnx, 2, -1, true},
	"getrange": {getrange, 3, 3, false}, "substr": {getrange, 3, 3, false}, "setrange": {setrange, 3, 3, true},
	"incrbyfloat": {incrbyfloat, 2, 2, true},
	"getbit":      {getbit, 2, 2, false}, "setbit": {setbit, 3, 3, true}, "bitcount": {bitcount, 1, -1, false},

	"hget": {hget, 2, 2, false}, "hmget": {hmget, 2, -1, false}, "hlen": {hlen, 1, 1, false}, "hexists": {hexists, 2, 2, false},
	"hgetall": {hashListing(true, true), 1, 1, false}, "hkeys": {hashListing(true, false), 1, 1, false}, "hvals": {hashListing(false, true), 1, 1, false},
	"hset": {hset, 3, -1, true}, "hmset": {hmset, 3, -1, true}, "hsetnx": {hsetnx, 3, 3, true}, "hdel": {hdel, 2, -1, true},
	"hincrby": {hincrby, 3, 3, true}, "hincrbyfloat": {hincrbyfloat, 3, 3, true}, "hstrlen": {hstrlen, 2, 2, false},
	"hscan": {scanTable(kindHash), 2, -1, false}, "hrandfield": {hrandfield, 1, -1, false},

	"smembers": {combine(inAny), 1, 1, false}, "sismember": {sismember, 2, 2, false}, "scard": {scard, 1, 1, false},
	"sadd": {change(session.SetInsert), 2, -1, true}, "srem": {change(session.SetRemove), 2, -1, true},
	"smismember": {smismember, 2, -1, false}, "sscan": {scanTable(kindSet), 2, -1, false}, "smove": {smove, 3, 3, true},
	"spop": {spop, 1, -1, true}, "srandmember": {srandmember, 1, -1, false}, "sintercard": {sintercard, 2, -1, false},
	"sinter": {combine(inAll), 1, -1, false}, "sunion": {combine(inAny), 1, -1, false}, "sdiff": {combine(onlyInFirst), 1, -1, false},
	"sinterstore": {storeSet(inAll), 2, -1, true}, "sunionstore": {storeSet(inAny), 2, -1, true}, "sdiffstore": {storeSet(onlyInFirst), 2, -1, true},

	"llen": {llen, 1, 1, false}, "lrange": {lrange, 3, 3, false}, "lindex": {lindex, 2, 2, false},
	"lpush": {push(true, false), 2, -1, true}, "rpush": {push(false, false), 2, -1, true},
	"lpushx": {push(true, true), 2, -1, true}, "rpushx": {push(false, true), 2, -1, true},
	"lpop": {pop(true), 1, 2, true}, "rpop": {pop(false), 1, 2, true},
	"ltrim": {ltrim, 3, 3, true}, "lrem": {lrem, 3, 3, true}, "lset": {lset, 3, 3, true},
	"linsert": {linsert, 4, 4, true}, "lpos": {lpos, 2, -1, false}, "lmpop": {lmpop, 3, -1, true},
	"lmove": {lmove, 4, 4, true}, "rpoplpush": {rpoplpush, 2, 2, true},

	"exists": {exists, 1, -1, false}, "type": {typeOf, 1, 1, false}, "ttl": {ttl(time.Second), 1, 1, false},
	"pttl": {ttl(time.Millisecond), 1, 1, false}, "keys": {allKeys, 1, 1, false}, "scan": {scan, 1, -1, false}, "dbsize": {dbsize, 0, 0, false},
	"del": {del, 1, -1, true}, "unlink": {del, 1, -1, true}, "persist": {persist, 1, 1, true},
	"expire": {expire("EX"), 2, -1, true}, "pexpire": {expire("PX"), 2, -1, true},
	"expireat": {expire("EXAT"), 2, -1, true}, "pexpireat": {expire("PXAT"), 2, -1, true},
	"expiretime": {expireTime(time.Second), 1, 1, false}, "pexpiretime": {expireTime(time.Millisecond), 1, 1, false},
	"touch": {exists, 1, -1, false}, "randomkey": {randomkey, 0, 0, false},
	"rename": {rename(false), 2, 2, true}, "renamenx": {rename(true), 2, 2, true}, "copy": {copyKey, 2, -1, true},
	"sort": {sortKey(true), 1, -1, true}, "sort_ro": {sortKey(false), 1, -1, false},
	"dump": {dump, 1, 1, false}, "restore": {restoreKey, 3, -1, true},

	"pfadd": {pfadd, 1, -1, true}, "pfcount": {pfcount, 1, -1, false}, "pfmerge": {pfmerge, 1, -1, true},
}
