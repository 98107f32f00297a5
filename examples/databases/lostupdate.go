package databases

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// A lost update. Spending reads a balance, checks it, and writes what is left. At READ COMMITTED,
// PostgreSQL's default, a transaction does not make that safe.

// ErrLowBalance says that the wallet has less than the price.
var ErrLowBalance = errors.New("the balance is too low")

// Spend takes a price from a wallet. It locks the row as it reads it, so others wait for the new balance.
func Spend(ctx context.Context, db *pgxpool.Pool, owner string, price int) error {
	return spend(ctx, db, "SELECT balance FROM wallets WHERE owner = $1 FOR UPDATE", owner, price)
}

// SpendUnlocked has the bug. Two calls can read the same balance, and the second write undoes the first.
func SpendUnlocked(ctx context.Context, db *pgxpool.Pool, owner string, price int) error {
	return spend(ctx, db, "SELECT balance FROM wallets WHERE owner = $1", owner, price)
}

func spend(ctx context.Context, db *pgxpool.Pool, read, owner string, price int) error {
	return pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
		var balance int
		if err := tx.QueryRow(ctx, read, owner).Scan(&balance); err != nil {
			return err
		}
		if balance < price {
			return ErrLowBalance
		}
		_, err := tx.Exec(ctx, "UPDATE wallets SET balance = $2 WHERE owner = $1", owner, balance-price)
		return err
	})
}
