package postgres

import (
	"encoding/json"

	"github.com/terrella-go/terrella/internal/world/footprint"
)

// catalogQuery returns each [footprint.Object] of a database. A foreign key reads the other table, unless it cascades.
// A volatile function in C may write, unless it only makes random values.
const catalogQuery = `select json_build_object('Name', relname, 'Kind', kind, 'SQL', sql) from (
		select oid, case relkind when 'f' then 'opaque' else 'table' end, '' from pg_class
			where oid >= 16384 and relkind in ('r', 'p', 'm', 'v', 'f', 'S')
		union all select ev_class, case ev_type when '1' then 'alias' else 'opaque' end, pg_get_viewdef(ev_class)
			from pg_rewrite where oid >= 16384
		union all select inhrelid, 'alias', inhparent::regclass::text from pg_inherits
		union all select inhparent, 'alias', inhrelid::regclass::text from pg_inherits
		union all select polrelid, 'runs',
			concat(pg_get_expr(polqual, polrelid), ' ', pg_get_expr(polwithcheck, polrelid)) from pg_policy
		union all select tgrelid, 'runs on write', tgfoid::regproc::text from pg_trigger where not tgisinternal
		union all select adrelid, 'runs on write', pg_get_expr(adbin, adrelid) from pg_attrdef
		union all select conrelid, 'runs on write',
			case contype when 'f' then confrelid::regclass::text else pg_get_expr(conbin, conrelid) end
			from pg_constraint where conrelid >= 16384 and contype in ('f', 'c')
		union all select confrelid, 'runs on write',
			case when confupdtype in ('a', 'r') and confdeltype in ('a', 'r') then '' else 'update ' end ||
			conrelid::regclass::text from pg_constraint where contype = 'f'
	) uses(relation, kind, sql) join pg_class on oid = relation
	union all select json_build_object('Name', proname, 'SQL', prosrc,
		'Kind', case when lanname in ('sql', 'plpgsql') and prosrc <> '' then 'runs' else 'opaque' end)
	from pg_proc p join pg_language l on l.oid = prolang where p.oid >= 16384 and (lanname not in ('c', 'internal') or
		provolatile = 'v' and probin not in ('$libdir/uuid-ossp', '$libdir/pgcrypto'))`

// Catalog implements [control.Cataloguer]. It does not tell the databases of the server apart.
func (s *store) Catalog() (footprint.Catalog, error) {
	databases, err := s.databases()
	if err != nil {
		return nil, err
	}
	catalog := make(footprint.Catalog)
	for _, database := range databases {
		rows, err := s.query(database, catalogQuery)
		if err != nil {
			return nil, err
		}
		for _, row := range rows {
			var o footprint.Object
			if err := json.Unmarshal([]byte(row), &o); err != nil {
				return nil, err
			}
			catalog.Add(o)
		}
	}
	return catalog, nil
}
