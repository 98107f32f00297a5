package protocol

import "strings"

// A RedisEffect is what a command of Redis does to the keys.
type RedisEffect int

const (
	// Unknown is the effect of a script, and of any command that the table lacks. It may change anything.
	Unknown RedisEffect = iota
	// Reads changes no key, although it may change the state of its connection.
	Reads
	// Claims returns entries of a stream, and notes which consumer has got them.
	Claims
	// Writes changes a key, unless it returns nil.
	Writes
	// CountsWrites returns the number of its changes, which may be 0.
	CountsWrites
)

// Redis returns the effect of a command, whose case does not matter.
func Redis(command string) RedisEffect {
	switch strings.ToUpper(command) {
	case "AUTH", "CLIENT", "HELLO", "PING", "SELECT", "WATCH", "SUBSCRIBE", "PSUBSCRIBE",
		"EXISTS", "KEYS", "SCAN", "TTL", "PTTL", "TYPE",
		"GET", "MGET",
		"HGET", "HMGET", "HGETALL", "HEXISTS",
		"LRANGE", "LLEN",
		"SISMEMBER", "SMEMBERS",
		"ZSCORE", "ZRANGE", "ZRANK",
		"XRANGE", "XREVRANGE", "XREAD", "XPENDING", "XINFO", "XLEN":
		return Reads
	case "XREADGROUP":
		return Claims
	case "RENAME", "RESTORE",
		"SET", "SETEX", "PSETEX", "MSET", "GETSET", "GETDEL", "APPEND", "SETRANGE", "SETBIT",
		"INCR", "INCRBY", "INCRBYFLOAT", "DECR", "DECRBY",
		"HSET", "HMSET", "HINCRBY", "HINCRBYFLOAT",
		"LPUSH", "RPUSH", "LPOP", "RPOP", "BLPOP", "BRPOP", "LMOVE", "BLMOVE", "RPOPLPUSH", "BRPOPLPUSH", "LSET",
		"SPOP", "ZINCRBY", "XADD":
		return Writes
	case "DEL", "UNLINK", "EXPIRE", "PEXPIRE", "EXPIREAT", "PEXPIREAT", "PERSIST", "RENAMENX", "COPY",
		"SETNX", "MSETNX",
		"HSETNX", "HDEL",
		"LPUSHX", "RPUSHX", "LREM",
		"SADD", "SREM", "SMOVE",
		"ZADD", "ZREM", "PFADD", "GEOADD",
		"XACK", "XDEL", "XTRIM":
		return CountsWrites
	}
	return Unknown
}
